using StackExchange.Redis;

namespace Quorate.Client.Redis;

/// <summary>
/// Makes a command fail if its database cannot be selected. StackExchange.Redis ignores the reply to its own SELECT, and would run the command in database 0.
/// </summary>
internal static class DatabaseGuard
{
    /// <summary>Returns the script with a SELECT at its start, so that it cannot write to another database.</summary>
    public static string Selecting(this IDatabase redis, string script) => redis.Database <= 0 ? script : $"redis.call('SELECT', {redis.Database})\n{script}";

    /// <summary>Pipelines a read behind a SELECT, and returns its result only if the SELECT succeeded.</summary>
    public static async Task<T> VerifiedAsync<T>(this IDatabase redis, Func<Task<T>> read)
    {
        var selected = redis.Database <= 0 ? Task.CompletedTask : redis.ExecuteAsync("SELECT", redis.Database);
        var result = read();
        await Task.WhenAll(selected, result);
        return await result;
    }
}
