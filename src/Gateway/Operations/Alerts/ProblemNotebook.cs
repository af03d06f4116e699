using System.Collections.Concurrent;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Gateway.Operations.Health.Resting;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>
/// Shares the notes of the problems that have no alert. Without them, a restarted gateway would take those problems
/// for new ones. A note that cannot be stored still applies at this gateway.
/// </summary>
/// <remarks>
/// A gateway drops a note only after its own readings have lacked the problem, even if another gateway has deleted the
/// record. Otherwise the gateway with the older reading would raise an alert for a problem that has ended.
/// </remarks>
internal sealed class ProblemNotebook
{
    /// <summary>As for an alert, a problem has ended when it has been absent for this many rounds.</summary>
    private const int AbsentRounds = 5;

    /// <summary>A write that failed is repeated only this often, because the store can be full for long.</summary>
    private const int RetryRounds = 10;

    /// <summary>Many unsaved notes wait longer, so that their retries have a constant cost.</summary>
    private const int RetriedPerRound = 100;

    private static readonly SharedRecords<Page> Pages = new(RecordBudget.ProblemNotes);

    private readonly ClusterClient _cluster;
    private readonly LocalCopy<Page[]> _copy;
    private readonly Func<ClusterClient, Dictionary<string, Shared<Page>>?> _changedPages = Pages.Watch();
    private readonly ConcurrentDictionary<ProblemKey, ProblemNote> _notes = [];

    /// <summary>The changes that the cluster does not have yet. Null deletes a note.</summary>
    private readonly ConcurrentDictionary<ProblemKey, ProblemNote?> _unsaved = [];
    /// <summary>The keys of the notes whose problem can end in a round, because its object does not rest.</summary>
    private readonly ConcurrentDictionary<ProblemKey, bool> _followed = [];

    private RestingVerdicts _resting = RestingVerdicts.None;
    private Dictionary<ProblemKey, int> _absent = [];
    private int _retryIn;

    public ProblemNotebook(ClusterClient cluster, AlertFiles files)
    {
        _cluster = cluster;
        _copy = files.Open<Page[]>("notes", []);
        Adopt(_copy.Value);
    }

    /// <summary>During a replay, these are the notes that the gateway last knew.</summary>
    public IReadOnlyDictionary<ProblemKey, ProblemNote> Read()
    {
        if (_changedPages(_cluster) is { } pages)
        {
            _copy.Update(_ => [.. pages.Values.Select(page => page.Value)]);
            Adopt(_copy.Value);
        }

        return _notes;
    }

    /// <summary>Notes that a problem has been reported without an alert of its own.</summary>
    public void Cover(ProblemKey key, ProblemNote note, DateTimeOffset since) => Set(key, note with
    {
        IsCovered = true,
        Since = since.ToUnixTimeMilliseconds(),
        WavesUntil = note.Wave?.LastAt ?? note.WavesUntil,
        Wave = null,
    });

    /// <summary>Follows an evaluation.</summary>
    /// <param name="owns">For each problem with a firing alert, whether this gateway owns that alert.</param>
    public void Update(HealthEvaluation evaluation, IReadOnlyDictionary<ProblemKey, bool> owns)
    {
        // The owner of an alert has the reading that counts.
        foreach (var (key, quiet) in evaluation.Quiet.Where(each => owns.GetValueOrDefault(each.Key, true)))
        {
            var isNeeded = quiet.Note is { IsSettled: true } or { Idle: not null };
            Set(key, isNeeded ? quiet.Note with { Wave = null } : null);
        }

        var present = evaluation.Quiet.Keys.ToHashSet();
        foreach (var verdict in evaluation.Judged)
        {
            present.Add(verdict.Key);
            if (_notes.GetValueOrDefault(verdict.Key) is not { } known)
            {
                continue;
            }

            if (owns.GetValueOrDefault(verdict.Key) && !verdict.IsUnknown)
            {
                Set(verdict.Key, null);
            }
            else if (verdict.Note.IsCovered && !verdict.HasAlert && !ReferenceEquals(verdict.Note, known))
            {
                Set(verdict.Key, verdict.Note with { Wave = null });
            }
        }

        // Enabling a rule again must not repeat the waves that had ended.
        _absent = Unseen(present, evaluation.Resting)
            .Where(each => !each.Value.IsSettled || evaluation.Answers.ContainsKey(each.Key.Rule))
            .Where(each => evaluation.HasEnded(each.Key, each.Value.At))
            .ToDictionary(each => each.Key, each => _absent.GetValueOrDefault(each.Key) + 1);
        foreach (var (key, _) in _absent.Where(each => each.Value >= AbsentRounds))
        {
            Set(key, null);
        }
    }

    public async Task SaveAsync(CancellationToken cancel)
    {
        _retryIn = Math.Max(_retryIn - 1, 0);
        if (_unsaved.IsEmpty || _retryIn > 0 || Pages.ReadCurrent(_cluster) is not { } pages)
        {
            return;
        }

        foreach (var changes in _unsaved.ToArray().GroupBy(change => PageOf(change.Key)))
        {
            var stored = pages.GetValueOrDefault(changes.Key);
            var page = Changed(stored?.Value, changes);
            var isSaved = await Pages.TryPutAsync(_cluster, changes.Key, page, stored?.Revision ?? 0, cancel);
            if (isSaved is null)
            {
                _retryIn = RetryRounds + (_unsaved.Count / RetriedPerRound);
            }

            foreach (var change in changes.Where(_ => isSaved == true))
            {
                _unsaved.TryRemove(change);
            }
        }
    }

    /// <summary>Each rule has up to 16 records, so that one change does not rewrite all its notes.</summary>
    private static string PageOf(ProblemKey key) => $"{key.Rule}/{RecordRow.KeyOf($"{key.Subject}")[0]}";

    /// <returns>Null if no note remains.</returns>
    private static Page? Changed(Page? page, IEnumerable<KeyValuePair<ProblemKey, ProblemNote?>> changes)
    {
        var notes = page?.Notes.ToDictionary() ?? [];
        foreach (var (key, note) in changes)
        {
            if (note is null)
            {
                notes.Remove(key.Subject ?? "");
            }
            else
            {
                notes[key.Subject ?? ""] = note;
            }
        }

        return notes.Count == 0 ? null : new(changes.First().Key.Rule, notes);
    }

    private void Adopt(IEnumerable<Page> pages)
    {
        foreach (var page in pages)
        {
            foreach (var (subject, note) in page.Notes)
            {
                var key = new ProblemKey(page.Rule, subject == "" ? null : subject);
                if (note is not null && !_unsaved.ContainsKey(key))
                {
                    Keep(key, note);
                }
            }
        }
    }

    private void Keep(ProblemKey key, ProblemNote note)
    {
        var isNew = !_notes.ContainsKey(key);
        _notes[key] = note;
        if (isNew)
        {
            _followed[key] = true;
        }
    }

    /// <summary>The notes of the problems that neither this round has found, nor rest.</summary>
    private Dictionary<ProblemKey, ProblemNote> Unseen(HashSet<ProblemKey> found, RestingVerdicts resting)
    {
        foreach (var key in resting.WokenSince(_resting))
        {
            _followed[key] = true;
        }

        _resting = resting;
        Dictionary<ProblemKey, ProblemNote> notes = [];
        foreach (var (key, _) in _followed.Where(each => !found.Contains(each.Key)))
        {
            if (_notes.GetValueOrDefault(key) is { } note && !resting.Holds(key))
            {
                notes[key] = note;
            }
            else
            {
                _followed.TryRemove(key, out _);
            }
        }

        return notes;
    }

    /// <param name="note">Null deletes it. Another time alone is no change.</param>
    private void Set(ProblemKey key, ProblemNote? note)
    {
        var known = _notes.GetValueOrDefault(key);
        if (note is null ? known is null : note.IsLike(known))
        {
            return;
        }

        _unsaved[key] = note;
        if (note is null)
        {
            _notes.TryRemove(key, out _);
        }
        else
        {
            Keep(key, note);
        }
    }

    /// <param name="Notes">By subject.</param>
    private sealed record Page(string Rule, Dictionary<string, ProblemNote> Notes);
}
