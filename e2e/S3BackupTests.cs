using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Quorate.EndToEnd;

/// <summary>Backups to rclone's S3 server, and to stubs of S3 and STS for what rclone cannot do. All are on loopback, and all keys are dummies.</summary>
[Trait("Category", "Slow")]
public sealed class S3BackupTests(Terminal terminal) : IClassFixture<Terminal>
{
    private const string Keys = "export AWS_ACCESS_KEY_ID=key AWS_SECRET_ACCESS_KEY=secret AWS_REGION=us-east-1\n";

    [OptionalToolFact("rclone")]
    [Trait("Category", "Extended")]
    public async Task LargeBackup_isUploadedInParts_andRestored()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync("--Archive:Enabled", "false", "--nodes", "1");
        (await gateway.Http.PutAsync(Routes.Blob("large"), new ByteArrayContent(RandomNumberGenerator.GetBytes(17 << 20)))).EnsureSuccessStatusCode();

        Assert.Equal("1 0 0 1 parts", await Terminal.RunAsync(Keys + $$"""
            export AWS_ENDPOINT_URL=http://127.0.0.1:{{FreePort.Next()}}
            mkdir -p store/bucket
            rclone serve s3 store --addr ${AWS_ENDPOINT_URL#http://} --auth-key key,secret -vv 2> log &
            await curl $AWS_ENDPOINT_URL
            AWS_SECRET_ACCESS_KEY=wrong code quorate backup s3://bucket
            ls store/bucket | wc -l
            code quorate backup s3://bucket
            ls store/bucket | wc -l
            grep -qi 'multipart' log && echo parts
            quorate restore s3://bucket --data restored --offline >&2
            """, gateway));
    }

    [TerminalFact]
    public async Task Backup_isConfirmedOnlyIfTheStoreHasItIntact()
    {
        await using var stub = await StubAws.StartAsync(terminal.Gateway.Address);

        var codes = await terminal.RunAsync(Keys + stub.Environment + """
            for bucket in denying corrupting; do code quorate backup s3://$bucket; done
            """);

        Assert.Equal(("1 1", 0), (codes, stub.Confirmations));
        Assert.Empty(stub.Objects);
        Assert.Equal("0 0", await terminal.RunAsync(Keys + stub.Environment + """
            code quorate backup s3://write-only
            AWS_REQUEST_CHECKSUM_CALCULATION=when_supported code quorate backup s3://sha256
            """));
        Assert.Equal((2, 2), (stub.Confirmations, stub.Objects.Count));
    }

    [TerminalFact]
    public async Task Backup_assumesARole_fromAProfileOrAWebIdentityToken()
    {
        await using var stub = await StubAws.StartAsync(terminal.Gateway.Address);

        Assert.Equal("0 0", await terminal.RunAsync(stub.Environment + """
            unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN
            export AWS_REGION=us-east-1; role=arn:aws:iam::000000000000:role/backup
            echo dummy-token > token
            AWS_ROLE_ARN=$role AWS_WEB_IDENTITY_TOKEN_FILE=$PWD/token code quorate backup s3://role
            printf '[base]\naws_access_key_id=key\naws_secret_access_key=secret\n' > $AWS_SHARED_CREDENTIALS_FILE
            printf '[profile backup]\nrole_arn=%s\nsource_profile=base\n' $role > $AWS_CONFIG_FILE
            AWS_PROFILE=backup code quorate backup s3://role
            """));
        Assert.Equal(2, stub.Objects.Count);
    }

    /// <summary>
    /// A stub of STS, and of an S3 store that needs a checksum and rejects chunked signatures. The bucket's name selects its behaviour. It also stands
    /// before the gateway, to count confirmations.
    /// </summary>
    private sealed class StubAws(WebApplication app) : IAsyncDisposable
    {
        private const string RoleKey = "dummy-role-key";

        public ConcurrentDictionary<string, byte[]> Objects { get; } = new();

        public int Confirmations { get; private set; }

        public string Environment => $"export AWS_ENDPOINT_URL={app.Urls.First()} AWS_ENDPOINT_URL_STS={app.Urls.First()} QUORATE_URL={app.Urls.First()}\n";

        public static async Task<StubAws> StartAsync(Uri gateway)
        {
            var app = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0", "--Logging:LogLevel:Default=Error"]).Build();
            var stub = new StubAws(app);
            app.MapGet(Routes.Backup, async (HttpRequest request) =>
            {
                using var http = QuorumWait.ClientFor(gateway);
                http.DefaultRequestHeaders.Add("Authorization", request.Headers.Authorization.ToString());
                return request.Query["record"] == "false"
                    ? Results.Bytes(await http.GetByteArrayAsync(Routes.Backup + request.QueryString.Value))
                    : Results.BadRequest();
            });
            app.MapPost(Routes.BackupConfirmations, () => ++stub.Confirmations);
            app.MapPost("/", async (HttpRequest request) => AssumeRole((await request.ReadFormAsync())["Action"].ToString()));
            app.MapPut("/{bucket}/{key}", stub.PutAsync);
            app.MapGet("/{bucket}/{key}", (string bucket, string key) =>
                bucket == "write-only" ? Error(403, "AccessDenied") : Results.Bytes(stub.Objects[key]));
            app.MapDelete("/{bucket}/{key}", (string key) => stub.Objects.TryRemove(key, out _) ? Results.NoContent() : Results.NotFound());
            await app.StartAsync();
            return stub;
        }

        public ValueTask DisposeAsync() => app.DisposeAsync();

        private static IResult Error(int status, string code) =>
            Results.Text($"<Error><Code>{code}</Code><Message>{code}</Message></Error>", "application/xml", statusCode: status);

        private static IResult AssumeRole(string action) => Results.Text(
            $"""
            <{action}Response><{action}Result><Credentials>
            <AccessKeyId>{RoleKey}</AccessKeyId><SecretAccessKey>dummy</SecretAccessKey><SessionToken>dummy</SessionToken>
            <Expiration>{DateTime.UtcNow.AddHours(1):O}</Expiration>
            </Credentials></{action}Result></{action}Response>
            """,
            "text/xml");

        private async Task<IResult> PutAsync(string bucket, string key, HttpRequest request)
        {
            using var body = new MemoryStream();
            await request.Body.CopyToAsync(body);
            var content = body.ToArray();
            if (bucket == "denying" || (bucket == "role" && !request.Headers.Authorization.ToString().Contains(RoleKey)))
            {
                return Error(403, "AccessDenied");
            }

            var (header, digest) = bucket == "sha256" ? ("x-amz-checksum-sha256", SHA256.HashData(content)) : ("Content-MD5", MD5.HashData(content));
            if (request.Headers[header] != Convert.ToBase64String(digest) || request.Headers["x-amz-content-sha256"].ToString().StartsWith("STREAMING"))
            {
                return Error(400, "InvalidRequest");
            }

            Objects[key] = bucket == "corrupting" ? content[..^1] : content;
            return Results.Ok();
        }
    }
}
