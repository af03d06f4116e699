using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Actions;

/// <summary>Keeps the stamps of recent previews in the replicated state, under their digest, for the other gateways.</summary>
/// <remarks>They are encrypted, because a stamp could confirm a guess of a hidden payload.</remarks>
internal sealed class SharedStamps(ClusterClient cluster, IDataProtectionProvider protection)
{
    private const int MaxStamps = 10_000;

    private static readonly SharedRecords<byte[]> Records = new(RecordBudget.JobPreviews);

    private readonly IDataProtector _protector = protection.CreateProtector("job previews");

    public async Task SaveAsync(JobSelection selection, long[] stamps)
    {
        if (selection.Stamps is not null || stamps.Length > MaxStamps)
        {
            return;
        }

        var encrypted = _protector.Protect(MemoryMarshal.AsBytes(stamps.AsSpan()).ToArray());
        await Records.TryPutAsync(cluster, NameOf(selection), encrypted, expected: -1, CancellationToken.None);
    }

    /// <returns>Null if they are not stored, or this gateway cannot decrypt them.</returns>
    public async Task<long[]?> FindAsync(JobSelection selection)
    {
        await cluster.TryCatchUpAsync();
        if (Records.Find(cluster, NameOf(selection)) is not { } record)
        {
            return null;
        }

        try
        {
            return MemoryMarshal.Cast<byte, long>(_protector.Unprotect(record.Value)).ToArray();
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private static string NameOf(JobSelection selection) => Convert.ToHexStringLower(selection.Proof);
}
