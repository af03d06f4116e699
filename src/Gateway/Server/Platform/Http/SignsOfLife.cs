using System.IO.Pipelines;

namespace Quorate.Server.Platform.Http;

/// <summary>Keeps proxies from cutting a connection on which nothing is said for long.</summary>
internal static class SignsOfLife
{
    /// <summary>Half of what the most impatient proxies allow.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    /// <summary>Waits until something is over, however it ends, and writes a sign whenever that has taken another <see cref="Interval"/>.</summary>
    /// <param name="sign">Bytes that mean nothing where they stand.</param>
    public static async Task WithSignsOfLifeAsync(this Task awaited, PipeWriter body, ReadOnlyMemory<byte> sign, TimeProvider time)
    {
        while (true)
        {
            await awaited.WaitAsync(Interval, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (awaited.IsCompleted)
            {
                return;
            }

            // Without a token: when the client has gone this ends, and what is awaited hears of it by itself.
            await body.WriteAsync(sign, CancellationToken.None);
        }
    }
}
