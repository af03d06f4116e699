namespace Quorate.Server.Primitives.Cache;

/// <summary>What must be one step in Redis. The stamp is 16 hexadecimal digits, so that stamps compare as texts.</summary>
internal static class RedisScripts
{
    /// <summary>Writes a stamped value, unless what is there carries a later stamp.</summary>
    public const string Set = """
        -- KEYS[1]: the key. ARGV[1]: the stamp. ARGV[2]: the value. ARGV[3]: milliseconds to live, or empty.
        if redis.call('GETRANGE', KEYS[1], 0, 15) > ARGV[1] then
          return 0
        end
        if ARGV[3] == '' then
          redis.call('SET', KEYS[1], ARGV[1] .. ARGV[2])
        else
          redis.call('SET', KEYS[1], ARGV[1] .. ARGV[2], 'PX', ARGV[3])
        end
        return 1
        """;

    /// <summary>Deletes a stamped value, unless it carries a later stamp.</summary>
    public const string Delete = """
        -- KEYS[1]: the key. ARGV[1]: the stamp of the deletion.
        if redis.call('GETRANGE', KEYS[1], 0, 15) > ARGV[1] then
          return 0
        end
        return redis.call('DEL', KEYS[1])
        """;
}
