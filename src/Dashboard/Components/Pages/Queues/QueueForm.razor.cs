using System.Globalization;

namespace Quorate.Dashboard.Components.Pages.Queues;

/// <summary>Creates a queue, or changes how one behaves.</summary>
public partial class QueueForm
{
    // Resource keys of the fields, in the order of the form.
    private const string Deliveries = "MaxDeliveries";
    private const string Visibility = "Visibility";
    private const string Retry = "RetryDelay";
    private const string MaxRetry = "MaxRetryDelay";
    private const string Length = "MaxLength";
    private const string Bytes = "MaxBytes";
    private const string Dedup = "Dedup";

    private static readonly string[] Fields = [Deliveries, Visibility, Retry, MaxRetry, Length, Bytes, Dedup];

    private readonly Dictionary<string, string> _values = [];
    private readonly HashSet<string> _wrong = [];
    private string? _name;
    private string _overflow = QueueOverflows.Reject;

    /// <summary>The queue to change; null to create one.</summary>
    [Parameter]
    public QueueView? View { get; set; }

    private QueueConfiguration Configuration => new(
        (int?)Number(Deliveries), Number(Visibility), Number(Length), Number(Bytes), _overflow, Number(Dedup))
    {
        RetryDelayMs = Number(Retry),
        MaxRetryDelayMs = Number(MaxRetry),
    };

    private string Base(string field) => $"{field} of queue {View?.Name}@{View?.Configuration}";

    private void Begin()
    {
        _name = View?.Name;
        Fill(View?.Configuration);
    }

    private void Fill(QueueConfiguration? known)
    {
        _overflow = known?.Overflow ?? QueueOverflows.Reject;
        Set(Deliveries, Digits(known?.MaxDeliveries));
        Set(Visibility, WithUnit(known?.VisibilityMs));
        Set(Retry, WithUnit(known?.RetryDelayMs));
        Set(MaxRetry, WithUnit(known?.MaxRetryDelayMs));
        Set(Length, Digits(known?.MaxLength));
        Set(Bytes, Digits(known?.MaxBytes));
        Set(Dedup, WithUnit(known?.DedupWindowMs));
    }

    private void Set(string field, string? value)
    {
        _values[field] = value?.Trim() ?? "";
        var number = Number(field);
        var right = _values[field].Length == 0
            || (number is not null && (field != Deliveries || number <= int.MaxValue));
        _ = right ? _wrong.Remove(field) : _wrong.Add(field);
    }

    /// <summary>A duration without a unit is in milliseconds.</summary>
    private long? Number(string field)
    {
        var typed = _values.GetValueOrDefault(field);
        if (long.TryParse(typed, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            return number;
        }

        var duration = NumberField.Duration();
        duration.Typed = typed;
        return IsDuration(field) && duration.Value >= 0 ? duration.Value : null;
    }

    private static bool IsDuration(string field) => field is Visibility or Retry or MaxRetry or Dedup;

    private static string? WithUnit(long? milliseconds) => milliseconds switch
    {
        null or 0 => Digits(milliseconds),
        _ when milliseconds % 3_600_000 == 0 => $"{Digits(milliseconds / 3_600_000)} h",
        _ when milliseconds % 60_000 == 0 => $"{Digits(milliseconds / 60_000)} min",
        _ when milliseconds % 1000 == 0 => $"{Digits(milliseconds / 1000)} s",
        _ => $"{Digits(milliseconds)} ms",
    };

    private static string? Digits(long? value) => value?.ToString(CultureInfo.InvariantCulture);

    private void Merge(OtherChange other)
    {
        var change = other.Of<QueueView>();
        var mine = Configuration;
        Fill(new(
            change.Merge(mine.MaxDeliveries, queue => queue.Configuration.MaxDeliveries),
            change.Merge(mine.VisibilityMs, queue => queue.Configuration.VisibilityMs),
            change.Merge(mine.MaxLength, queue => queue.Configuration.MaxLength),
            change.Merge(mine.MaxBytes, queue => queue.Configuration.MaxBytes),
            change.Merge(_overflow, queue => queue.Configuration.Overflow ?? QueueOverflows.Reject),
            change.Merge(mine.DedupWindowMs, queue => queue.Configuration.DedupWindowMs))
        {
            RetryDelayMs = change.Merge(mine.RetryDelayMs, queue => queue.Configuration.RetryDelayMs),
            MaxRetryDelayMs = change.Merge(mine.MaxRetryDelayMs, queue => queue.Configuration.MaxRetryDelayMs),
        });
    }
}
