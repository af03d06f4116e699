using System.Formats.Tar;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using Quorate.Cli;
using Quorate.Client;
using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Node.Access;
using Quorate.Node.Commands;
using Quorate.Server.Replication.Backups;

namespace Quorate.Gateway.Tests.Backups;

[Trait("Category", "Slow")]
public sealed class BackupTests
{
    [Fact]
    public async Task Backup_HasTheStateFirst_AndEachChunkOnceUnderItsDigest()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        var content = new byte[3000];
        Random.Shared.NextBytes(content);
        foreach (var blob in (string[])["one", "same"])
        {
            using var body = new ByteArrayContent(content) { Headers = { ContentType = new MediaTypeHeaderValue("application/octet-stream") } };
            (await cluster.Api.SendAsync(HttpMethod.Put, Routes.Blob(blob), body)).Ok(System.Net.HttpStatusCode.Created);
        }

        using var http = new HttpClient();
        using var archive = new TarReader(await http.GetStreamAsync(new Uri(cluster.Address, Routes.Backup)));
        var entries = new List<(string Name, byte[] Content)>();
        while (await archive.GetNextEntryAsync(copyData: true) is { } entry)
        {
            using var data = new MemoryStream();
            await entry.DataStream!.CopyToAsync(data);
            entries.Add((entry.Name, data.ToArray()));
        }

        var digest = Convert.ToHexStringLower(SHA256.HashData(content));
        Assert.Equal(["quorate.snapshot", $"chunks/{digest[..2]}/{digest}"], entries.Select(entry => entry.Name));
        Assert.Equal(content, entries[1].Content);
        Assert.NotEmpty(entries[0].Content);
    }

    [Fact]
    public async Task Download_CountsAsABackup_UnlessItIsPartial_OrTheCallerWillConfirmIt()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http);

        await http.GetByteArrayAsync(Routes.Backup + "?blobs=false");
        (await cluster.Api.PostAsync(Routes.BackupConfirmations))
            .Problem(System.Net.HttpStatusCode.Conflict, ErrorCodes.BackupPartial);

        await client.BackUpUnconfirmedAsync(Stream.Null);
        (await cluster.Api.PutAsync(Routes.Key("later"), """{"value":1}""")).Ok();
        Assert.Equal(0, Recorded());

        await client.ConfirmBackupAsync();
        await Eventually.HoldsAsync(() => Recorded() > 0);
        var confirmed = Recorded();

        await client.BackUpAsync(Stream.Null);
        await Eventually.HoldsAsync(() => Recorded() > confirmed);
        (await cluster.Api.GetAsync(Routes.Backup + "?record=later")).Problem(System.Net.HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "record");

        long Recorded() => Backup.Last.Read(cluster.Cluster).Values.FirstOrDefault()?.Revision ?? 0;
    }

    [Fact]
    public async Task BlobWithoutContent_FailsTheBackupAndTheRead_AndIsNamedByARestore()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var digest = new Digest(1, 2, 3, 4);
        var put = new BlobPut("lost", 1, digest, ChunkList.Of([digest]), "text/plain");
        await cluster.Cluster.ExecuteAsync(put, WriteOptions.None, CancellationToken.None);

        foreach (var path in (string[])[Routes.Backup, Routes.Blob("lost")])
        {
            var answer = await cluster.Api.GetAsync(path);
            Assert.Contains("'lost'", answer.Problem(System.Net.HttpStatusCode.ServiceUnavailable, ErrorCodes.BlobContentMissing).Text);
        }

        var folder = Directory.CreateTempSubdirectory("quorate-backups-");
        try
        {
            var partial = Path.Combine(folder.FullName, "partial");
            await File.WriteAllBytesAsync(partial, await http.GetByteArrayAsync(Routes.Backup + "?blobs=false"));
            var output = new StringWriter();
            Assert.Equal(ExitCode.Fine, RestoreCommand.Run(partial, Path.Combine(folder.FullName, "n1"), output));
            Assert.Contains("lacks the content of 1 of 1 blob(s), such as 'lost'", output.ToString());
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task Backup_ThatIsCorruptOrCutShort_IsNotStored()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        using var http = new HttpClient { BaseAddress = cluster.Address };
        (await http.PutAsync(Routes.Blob("one"), new StringContent("the content of a blob"))).EnsureSuccessStatusCode();
        var intact = await http.GetByteArrayAsync(Routes.Backup);
        var snapshot = await http.GetByteArrayAsync(Routes.Backup + "?blobs=false");
        var (inSnapshot, inChunk) = (intact.AsSpan().IndexOf(snapshot.AsSpan(0, 8)) + 100, intact.AsSpan().LastIndexOf("the content"u8));
        var folder = Directory.CreateTempSubdirectory("quorate-backups-");
        try
        {
            foreach (var corrupt in (byte[][])[Flip(inSnapshot), Flip(inChunk), intact[..inSnapshot], intact[..inChunk], [], "<html>"u8.ToArray()])
            {
                await Assert.ThrowsAsync<ExitException>(() => StoreAsync(corrupt));
                Assert.Empty(folder.GetFiles());
            }

            await StoreAsync(intact);
            Assert.Single(folder.GetFiles());
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        byte[] Flip(int at) => [.. intact[..at], (byte)~intact[at], .. intact[(at + 1)..]];

        Task StoreAsync(byte[] content) => BackupStore.At(folder.FullName).WriteAsync("a.tar", file => file.WriteAsync(content).AsTask(), default);
    }
}
