using System.Globalization;
using Quorate.Node.Storage;

namespace Quorate.Node.Commands;

/// <summary>Checks a data directory without changing anything.</summary>
internal static class VerifyCommand
{
    /// <param name="isSurvivor">Whether <see cref="RefoundCommand"/> must be able to use the directory.</param>
    /// <exception cref="DataDirectoryException">It is no node's data directory.</exception>
    /// <exception cref="StorageException">A file cannot be read.</exception>
    public static int Run(string directory, TextWriter output, bool isSurvivor = false)
    {
        var layout = new DataLayout(directory);
        if (!Directory.Exists(layout.Log))
        {
            throw new DataDirectoryException($"there is no node data in {Path.GetFullPath(directory)}");
        }

        var faults = new List<string>();
        var identity = CheckIdentity(directory, output, faults);
        var log = CheckLog(layout, output, faults);
        var snapshot = CheckSnapshots(layout, output, faults);
        if (log is { IsBlank: true })
        {
            faults.AddRange((identity ?? new DirectoryIdentity("", "")).WhatIsMissing(snapshot is not null) is { } missing ? [missing] : []);
        }
        else if (log is not null)
        {
            CheckTogether(log, snapshot, faults);
        }

        if (faults.Count > 0)
        {
            return NodeCommandLine.Complain(ExitCode.Fault, faults);
        }

        if (isSurvivor && log is not null)
        {
            RefoundCommand.RequireData(log, directory);
        }

        output.WriteLine("no corruption found");
        return ExitCode.Fine;
    }

    private static DirectoryIdentity? CheckIdentity(string directory, TextWriter output, List<string> faults)
    {
        try
        {
            var identity = DirectoryIdentity.Read(directory);
            output.WriteLine(
                identity is null
                ? "identity  none: written by a version without identities"
                : $"identity  {identity.Member} of cluster {identity.ClusterId}, started {Count(identity.Starts, "time")}");
            return identity;
        }
        catch (StorageException e)
        {
            faults.Add(e.Message);
            return null;
        }
    }

    private static RecoveredLog? CheckLog(DataLayout layout, TextWriter output, List<string> faults)
    {
        try
        {
            var log = WriteAheadLog.Inspect(layout.Log, new WalOptions());
            var entries = log.Entries.Count == 0 ? "no entries" : $"entries {log.Entries[0].Index} to {log.LastIndex}";
            var vote = log.HardState.VotedFor.IsNone ? "no vote" : $"voted for {log.HardState.VotedFor}";
            output.WriteLine($"log       {Count(log.Segments, "segment")}, {entries}, term {log.HardState.Term}, {vote}");
            if (log.Torn is { } torn)
            {
                output.WriteLine(
                    $"          an incomplete write at offset {torn.Offset} of {torn.File}: it was never acknowledged, and the next start truncates it");
            }

            return log;
        }
        catch (WalCorruptedException e)
        {
            output.WriteLine($"log       corrupt at offset {e.Offset} of {e.File}");
            faults.Add(e.Message);
            return null;
        }
    }

    /// <returns>The newest undamaged snapshot.</returns>
    private static SnapshotMeta? CheckSnapshots(DataLayout layout, TextWriter output, List<string> faults)
    {
        SnapshotMeta? newest = null;
        var files = Directory.Exists(layout.Snapshots) ? Directory.GetFiles(layout.Snapshots) : [];
        foreach (var path in files.Order(StringComparer.Ordinal))
        {
            if (path.EndsWith(SnapshotFormat.DamagedExtension, StringComparison.Ordinal))
            {
                output.WriteLine($"snapshot  {path} was found corrupt earlier and quarantined");
            }
            else if (path.EndsWith(SnapshotFormat.Extension, StringComparison.Ordinal))
            {
                var check = SnapshotCheck.Of(path);
                var where = check.Meta is null ? "unknown" : $"entry {check.Meta.Index}, term {check.Meta.Term}";
                output.WriteLine($"snapshot  {where}, {Bytes(check.Bytes)}, checksums {(check.Damage is null ? "valid" : "INVALID")}");
                if (check.Damage is not null)
                {
                    faults.Add(check.Damage);
                }
                else
                {
                    newest = check.Meta;
                }
            }
        }

        return newest;
    }

    private static void CheckTogether(RecoveredLog log, SnapshotMeta? snapshot, List<string> faults)
    {
        try
        {
            log.After(snapshot);
        }
        catch (WalCorruptedException e)
        {
            faults.Add(e.Message);
        }
    }

    private static string Count(long count, string what) => count == 1 ? $"1 {what}" : $"{count} {what}s";

    private static string Bytes(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{bytes:N0} bytes");
}
