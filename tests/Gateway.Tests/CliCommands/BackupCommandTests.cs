using System.Collections.Concurrent;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>Backups that fail.</summary>
[Collection(CommandGateway.Name)]
public sealed class BackupCommandTests(CommandGateway fixture) : CommandTestBase(fixture)
{
    private const int MiB = 1 << 20;

    [Fact]
    public async Task ProcessWithSeveralRegions_IsBackedUpOnlyByRegion()
    {
        await using var regions = await ClusterFixture.StartAsync("--Regions:Embedded=eu,us");
        (await regions.Api.PutAsync($"{Routes.Key("only-in-us")}?region=us", """{"value":1}""")).Ok();
        var file = Path.Combine(Shell.Home, "us.tar");

        (await regions.QuorateAsync($"backup '{file}'")).Failed(64, "eu, us");
        (await regions.QuorateAsync($"backup '{file}' --region us")).Succeeded();

        Assert.True((await File.ReadAllBytesAsync(file)).AsSpan().IndexOf("only-in-us"u8) > 0);
    }

    [LinuxFact(Needs.Shell)]
    public async Task PeriodicBackup_AfterAFailure_TriesAgain()
    {
        var obstacle = Path.Combine(Shell.Home, "backups");
        await File.WriteAllTextAsync(obstacle, "a file in place of the directory");
        using var backup = new RunningCommand(Shell, "backup backups --every 1s 2>&1");
        Assert.StartsWith("quorate: ", await backup.ReadLineAsync());

        File.Delete(obstacle);

        await Eventually.HoldsAsync(async () => File.Exists(Path.Combine(obstacle, await backup.ReadLineAsync())));
        Assert.Equal(143, await backup.TerminateAsync());
    }

    [Theory]
    [InlineData("--keep 0")]
    [InlineData("--every 10ms")]
    [InlineData("--every 32d")]
    public async Task Backup_WithAnOptionOutOfRange_WritesNothing(string option)
    {
        (await RunAsync($"backup '{Shell.Home}' {option}")).Failed(64, "--keep must be at least 1");

        Assert.Empty(Directory.GetFiles(Shell.Home));
    }

    [Fact]
    public async Task Backup_ThatCannotReplaceItsTarget_NamesIt()
    {
        Directory.CreateDirectory(Path.Combine(Shell.Home, "held.tar"));

        (await RunAsync($"backup '{Shell.Home}/held.tar'")).Failed(1, "Cannot write ", "held.tar: ");
    }

    [Theory]
    [InlineData("quorate-20200101T000000000Z.tar.42.partial", 25, false)]
    [InlineData("quorate-20200101T000000000Z.tar.42.partial", 23, true)]
    [InlineData("other.tar.42.partial", 25, true)]
    public async Task Keep_DeletesOnlyItsOwnOldPartialFiles(string name, int ageHours, bool remains)
    {
        var partial = Path.Combine(Shell.Home, name);
        await File.WriteAllTextAsync(partial, "unfinished");
        File.SetLastWriteTimeUtc(partial, DateTime.UtcNow.AddHours(-ageHours));

        await OutputOfAsync($"backup '{Shell.Home}' --keep 1");

        Assert.Equal(remains, File.Exists(partial));
    }

    [Fact]
    public async Task Backup_FromTheFuture_DisplacesNoOther_AndIsNotRestoredAsTheNewest()
    {
        string[] names =
            ["quorate-20200101T000000000Z.tar", "quorate-20200102T000000000Z.tar", "quorate-29990101T000000000Z.tar"];
        Array.ForEach(names, name => File.WriteAllText(Path.Combine(Shell.Home, name), "a backup"));

        await RunAsync($"backup '{Shell.Home}' --keep 2");

        Assert.Equal([false, true, true], names.Select(name => File.Exists(Path.Combine(Shell.Home, name))));
        (await RunAsync($"restore '{Shell.Home}' --data '{Shell.Home}/n1'")).Failed(64, "is dated in the future");
    }

    [Fact]
    public async Task Restore_FromADirectoryWithoutBackups_CreatesNothing()
    {
        (await RunAsync($"restore '{Shell.Home}' --data '{Shell.Home}/n1'")).Failed(66, "There is no backup");

        Assert.Empty(Directory.GetFileSystemEntries(Shell.Home));
    }

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task MultipartUpload_WhosePartIsRejected_IsAborted()
    {
        var requests = new ConcurrentQueue<string>();
        using var store = new StubHttpServer((context, _) =>
        {
            var method = context.Request.HttpMethod;
            requests.Enqueue($"{method} {context.Request.QueryString["uploadId"]}".Trim());
            if (method == "POST")
            {
                return "<InitiateMultipartUploadResult><UploadId>u1</UploadId></InitiateMultipartUploadResult>";
            }

            context.Response.StatusCode = method == "PUT" ? 403 : 404;
            return "";
        });
        using var content = new ByteArrayContent(DistinctChunks(17));
        (await Api.SendAsync(HttpMethod.Put, Routes.Blob("large"), content)).Ok(System.Net.HttpStatusCode.Created);

        var outcome = await Shell.RunAsync($"""
            unset AWS_PROFILE AWS_ENDPOINT_URL_S3
            export AWS_ACCESS_KEY_ID=key AWS_SECRET_ACCESS_KEY=secret AWS_REGION=us-east-1 AWS_ENDPOINT_URL={store.Url}
            export AWS_EC2_METADATA_DISABLED=true AWS_CONFIG_FILE=$PWD/none AWS_SHARED_CREDENTIALS_FILE=$PWD/none
            quorate backup s3://bucket
            """);
        await Client.DeleteBlobAsync("large");

        // The failure of the abort does not hide the cause.
        outcome.Failed(1, "Cannot store s3://bucket/", "Forbidden");
        Assert.Equal(["POST", "PUT u1", "DELETE u1"], requests.Distinct());
    }

    private static byte[] DistinctChunks(byte count)
    {
        var content = new byte[count * MiB];
        for (byte chunk = 0; chunk < count; chunk++)
        {
            content[chunk * MiB] = chunk;
        }

        return content;
    }
}
