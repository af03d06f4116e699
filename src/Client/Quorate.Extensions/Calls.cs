using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Quorate.Extensions;

/// <summary>Ways to call the gateway that the integrations share.</summary>
internal static class Calls
{
    private const int MaxNameBytes = 512;

    /// <summary>After a refusal. It is long enough that a rejected token does not use up the address's attempts to sign in.</summary>
    public static readonly TimeSpan RestartPause = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>A pause before the next attempt, different for each replica.</summary>
    public static TimeSpan Pause => TimeSpan.FromMilliseconds(Random.Shared.Next(500, 1500));

    /// <summary>For the synchronous half of an interface. It leaves the caller's synchronization context, where it could deadlock.</summary>
    public static T Block<T>(Func<Task<T>> call) => Task.Run(call).GetAwaiter().GetResult();

    public static void Block(Func<Task> call) => Task.Run(call).GetAwaiter().GetResult();

    /// <summary>The client has no time limit of its own, and callers of these interfaces rarely bring one.</summary>
    public static async Task<T> InTimeAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancellation = default, TimeSpan? patience = null)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(patience ?? Patience);
        try
        {
            return await call(limit.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new TimeoutException($"No Quorate gateway with a quorum responded within {(patience ?? Patience).TotalSeconds:0.#} s.");
        }
    }

    public static bool IsOutage(Exception error) => error is TimeoutException || (error is not OperationCanceledException && Outages.IsTransient(error));

    /// <summary>The interfaces take any text as a name. One that Quorate does not take is replaced by its hash.</summary>
    public static string Name(string text, string prefix = "")
    {
        ArgumentNullException.ThrowIfNull(text);
        var name = prefix + text;
        return name is "" or "." or ".." || Encoding.UTF8.GetByteCount(name) > MaxNameBytes || name.EnumerateRunes().Any(rune => rune.Value == 0 || rune == Rune.ReplacementChar)
            ? prefix + Convert.ToHexString(SHA256.HashData(MemoryMarshal.AsBytes(text.AsSpan())))
            : name;
    }

    /// <summary>With a slash at its end, so that <c>shop</c> does not take in the keys of <c>shop-test</c>.</summary>
    public static string Folder(string prefix) => prefix is "" or [.., '/' or ':'] ? prefix : prefix + '/';

    /// <summary>All keys under a prefix, also with the values that lists leave out for their size.</summary>
    public static Task<List<KeyView>> ReadKeysAsync(this QuorateClient client, string prefix, CancellationToken cancellation = default) => InTimeAsync(
        async cancel =>
        {
            var keys = new List<KeyView>();
            foreach (var listed in await Answers.AllAsync(cursor => client.ListKeysAsync(prefix, Answers.PageSize, cursor, cancellation: cancel)))
            {
                if ((listed.Truncated ? await client.GetKeyAsync(listed.Key, cancel).OrNullAsync() : listed) is { } key)
                {
                    keys.Add(key);
                }
            }

            return keys;
        },
        cancellation);

    /// <summary>Watches until it is stopped. After any failure, the handler's too, it begins again with a snapshot.</summary>
    public static async Task FollowAsync(
        this QuorateClient client, string route, Func<LiveMessage, Task> handle, ErrorReporter errors, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            using var rejected = CancellationTokenSource.CreateLinkedTokenSource(stop);
            var watching = client.WithErrorHandler(error =>
            {
                errors.Report(error);

                // The snapshot of the next watch shows the handler that the token works again.
                if (error is QuorateException { AwaitsNewToken: true })
                {
                    rejected.Cancel();
                }
            });
            try
            {
                await foreach (var message in watching.WatchAsync(route, rejected.Token))
                {
                    await handle(message);
                }
            }
            catch (Exception) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (OperationCanceledException) when (rejected.IsCancellationRequested)
            {
                await Task.Delay(Pause, stop);
            }
            catch (Exception error)
            {
                errors.Report(error);
                await Task.Delay(Pause, stop);
            }
        }
    }
}
