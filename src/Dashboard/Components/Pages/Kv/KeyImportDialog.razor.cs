using System.Text;
using Microsoft.AspNetCore.Components.Forms;
using MudBlazor;

namespace Quorate.Dashboard.Components.Pages.Kv;

/// <summary>Imports a file of keys: shows what would change, then writes exactly that.</summary>
public partial class KeyImportDialog(ISnackbar snackbar, TimeProvider time) : IDisposable
{
    /// <summary>The file is held in the gateway's memory. The command-line tool takes larger ones.</summary>
    private const long MaxBytes = 32_000_000;
    private const int PageSize = 50;
    private const int MaxNamedFailures = 5;

    private static readonly TimeSpan PreviewInterval = TimeSpan.FromMilliseconds(300);

    private Throttle? _previewing;
    private IBrowserFile? _file;
    private List<KeyFileEntry>? _entries;
    private ForeignKeys _foreign = new();
    private KeyImport? _import;
    private (long Done, long Total)? _progress;
    private string? _stripPrefix;
    private string? _addPrefix;
    private string? _error;
    private string? _errorCode;
    private bool _isApplying;
    private int _shown;

    private bool IsReady => !_isApplying && _import is { CanStart: true } && _import.Changes.Any();

    private string? StripError => _errorCode == "prefix" ? _error : null;

    private string? AddError => _errorCode == "key" && !string.IsNullOrEmpty(_addPrefix) ? _error : null;

    public void Dispose() => _previewing?.Dispose();

    protected override void OnInitialized() => _previewing = new Throttle(time, PreviewInterval, PreviewAsync);

    private static string Quote(string text) => $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    private string Command(string? reason)
    {
        (string Name, string? Value)[] flags = [("--strip-prefix", _stripPrefix), ("--add-prefix", _addPrefix), ("--reason", reason)];
        var given = string.Concat(flags.Where(flag => !string.IsNullOrEmpty(flag.Value)).Select(flag => $" {flag.Name} {Quote(flag.Value!)}"));
        var note = (Region ?? Scope.Id) is { } region ? $" # {Text["KeyImport.InRegion", region]}" : "";
        return $"quorate kv import {Quote(_file?.Name ?? "keys.json")}{given}{note}";
    }

    private string Describe(Exception error)
    {
        var (code, arguments) = FileErrors.CodeOf(error)
            ?? (error.InnerException is DecoderFallbackException ? "encoding" : "", []);
        return Text["KeyImport.Unreadable", _file?.Name, Text.Translation("KeyFile", code, arguments) ?? error.Message];
    }

    private string Summary(KeyImport import) => Text[
        "KeyImport.Summary", Format.Number(import.Count(KeyImportAction.Create)), Format.Number(import.Count(KeyImportAction.Update)),
        Format.Number(import.Count(KeyImportAction.Unchanged))];

    private string? Obstacle(KeyImport import) => import is { CanStart: false, Obstacles: [var first, ..] }
        ? Text["KeyImport.Blocked", Format.Number(import.Obstacles.Count), Format.Name(first.Key), Text.Refusal(first.Code, first.Detail)]
        : null;

    private string Note(KeyImportItem item) => Text[item.Current is null ? "KeyImport.Create" : "KeyImport.Update"]
        + (item.Entry.TtlMs is { } ttl ? $" · TTL {Text.Duration(TimeSpan.FromMilliseconds(ttl))}" : "");

    private void Begin()
    {
        if (!_isApplying)
        {
            (_file, _entries, _import, _error, _progress, _stripPrefix, _addPrefix) = (null, null, null, null, null, null, null);
        }
    }

    private async Task ReadAsync(IBrowserFile? file)
    {
        (_file, _entries, _import, _error) = (file, null, null, file?.Size > MaxBytes ? Text["KeyImport.TooLarge", Format.Bytes(MaxBytes)] : null);
        _errorCode = null;
        if (file is null || _error is not null)
        {
            return;
        }

        try
        {
            using var bytes = new MemoryStream();
            await using var upload = file.OpenReadStream(MaxBytes);
            await upload.CopyToAsync(bytes);
            bytes.Position = 0;
            if (file == _file)
            {
                _entries = KeyFile.Parse(SavedText.Read(bytes), _foreign = new());
                Preview();
            }
        }
        catch (Exception error) when (error is FormatException or IOException or TimeoutException or InvalidOperationException)
        {
            _error = Describe(error);
        }
    }

    private void Preview()
    {
        _import = null;
        _ = _previewing!.AskAsync();
    }

    private async Task PreviewAsync(CancellationToken stop)
    {
        var (entries, strip, add, region) = (_entries, _stripPrefix, _addPrefix, Region);
        if (entries is null)
        {
            return;
        }

        KeyImport? import = null;
        string? error;
        string? code = null;
        try
        {
            var placed = KeyFile.Place(entries, strip ?? "", add ?? "");
            ShowProgress(0, placed.Count);
            error = await Failures.OfAsync(async () => import = await KeyImport.PreviewAsync(Client, placed, ShowProgress, stop), Text);
        }
        catch (FormatException invalid)
        {
            (error, code) = (Describe(invalid), FileErrors.CodeOf(invalid)?.Code);
        }

        _progress = null;
        if ((entries, strip, add, region) == (_entries, _stripPrefix, _addPrefix, Region))
        {
            (_import, _error, _errorCode, _shown) = (import, error, code, PageSize);
        }

        StateHasChanged();
    }

    /// <summary>After a failure the preview is repeated, so that it shows what remains to be written.</summary>
    private async Task ImportAsync(string? reason)
    {
        var import = _import!;
        _isApplying = true;
        ShowProgress(0, import.Changes.Count());
        var failure = await Failures.OfAsync(() => import.ApplyAsync(reason, ShowProgress, CancellationToken.None), Text);
        (_isApplying, _progress) = (false, null);
        var written = Text.Count("KeyImport.Done", import.Written);
        var rejected = string.Join(", ", import.Rejected.Take(MaxNamedFailures).Select(each => $"{each.Key} ({each.Code})"));
        failure ??= import.Rejected.Count > 0 ? Text["KeyImport.Rejected", Format.Number(import.Rejected.Count), rejected] : null;
        snackbar.Add(failure is null ? written : $"{written} {failure}");
        if (failure is not null)
        {
            Preview();
            throw new ExplainedException($"{written} {failure}");
        }

        (_entries, _import) = (null, null);
    }

    private void ShowProgress(long done, long total)
    {
        _progress = (done, total);
        StateHasChanged();
    }
}
