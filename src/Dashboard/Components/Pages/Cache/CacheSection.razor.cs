using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Cache;

/// <summary>How well the cache serves, layer by layer and prefix by prefix, and what it means when Redis is away.</summary>
public partial class CacheSection
{
    private IReadOnlyList<Series> _rates = [];
    private IReadOnlyList<Series> _layers = [];
    private IReadOnlyList<ChartMark> _marks = [];

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Cache, Topics.Leaders];

    private string Example => Curl.Write("PUT", Routes.CacheKey("shop:anvil"), """{"value":{"price":12},"ttlMs":60000}""");

    protected override void Prepare()
    {
        var samples = Store.CacheSamples;
        _rates = [new Series(Text["Cache.HitRate"], "quorate_cache_reads_total", "", CacheCharts.Percent, CacheCharts.HitRates(samples))];
        _layers =
        [
            Line("Cache.Layer.local", "", sample => sample.Local),
            Line("Cache.Layer.cluster", "third", sample => sample.Cluster),
            Line("Cache.Layer.redis", "second", sample => sample.Redis),
            Line("Cache.Misses", "p6", sample => sample.Misses),
        ];
        _marks = ChartMarks.Of(Store, Text, Addresses.Cache);

        Series Line(string name, string tone, Func<CacheSample, double> value) =>
            new(Text[name], "quorate_cache_reads_total", tone, Format.PerSecond, CacheCharts.Line(samples, value));
    }

    private string RedisWords(RedisCacheStats redis) => redis.State switch
    {
        RedisStates.Up when redis.Pending > 0 => Text["Cache.RedisCatchesUp", redis.Address, Format.Number(redis.Pending)],
        RedisStates.Up => Text["Cache.RedisUp", redis.Address],
        RedisStates.Down => Text["Cache.RedisDown", redis.Address, Clock.Second(redis.Since)],
        RedisStates.Connecting => Text["Cache.RedisConnecting", redis.Address],
        _ => Text["Cache.RedisOff"],
    };

    private string PrefixName(string prefix) => prefix switch
    {
        "" => Text["Cache.NoPrefix"],
        "*" => Text["Cache.OtherPrefixes"],
        _ => prefix,
    };
}
