namespace Quorate.Server.Platform.Hosting.Settings;

/// <param name="Name">Completes "must be" in an error.</param>
/// <param name="Suffixes">The units in which limits and defaults are written, the largest first.</param>
internal sealed record NumberUnit(string Name, Func<string, long?> Parse, params (string Suffix, long Factor)[] Suffixes)
{
    public static readonly NumberUnit Count = new("a whole number", Quantity.Count);
    public static readonly NumberUnit Days = new("a whole number of days", Quantity.Days);
    public static readonly NumberUnit Bytes = new("a size", Quantity.Bytes, ("TiB", 1L << 40), ("GiB", 1L << 30), ("MiB", 1L << 20), ("KiB", 1L << 10));
    public static readonly NumberUnit Milliseconds = new("a duration", Quantity.Milliseconds, ("h", 3_600_000), ("s", 1_000), ("ms", 1));

    public string Format(long value) => Array.Find(Suffixes, unit => value > 0 && value % unit.Factor == 0) is ({ } suffix, var factor)
        ? string.Create(CultureInfo.InvariantCulture, $"{value / factor}{suffix}")
        : value.ToString(CultureInfo.InvariantCulture);
}

/// <summary>A count, a size or a duration.</summary>
internal sealed record NumberSetting(string Key, NumberUnit Unit, long? Preset, long Min, long Max, string Meaning) : Setting(Key, Meaning)
{
    public override string? Default => Preset?.ToString(CultureInfo.InvariantCulture);

    public string Range => Max is int.MaxValue or long.MaxValue ? $"{Unit.Format(Min)} or more" : $"{Unit.Format(Min)} to {Unit.Format(Max)}";

    /// <returns>Null if the setting is not set or is invalid.</returns>
    public long? Find(IConfiguration configuration, List<string>? errors = null) =>
        ValidText(configuration, errors) is { } text ? Unit.Parse(text) : null;

    public long Read(IConfiguration configuration, List<string>? errors = null) => Find(configuration, errors) ?? Preset!.Value;

    public override string? Display(IConfiguration configuration) => Find(configuration, [])?.ToString(CultureInfo.InvariantCulture) ?? Text(configuration);

    protected override IEnumerable<string> Problems(string text) =>
        Unit.Parse(text) is { } number && number >= Min && number <= Max ? [] : [$"must be {Unit.Name} ({Range}), but is '{text}'"];
}
