using System.Formats.Tar;
using System.IO.Compression;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Node.Access;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Compatibility;

/// <summary>Today's gateway with default settings, on a copy of the data that release 12eb07b6 wrote for <c>12eb07b6/record.py</c>.</summary>
public sealed class FirstReleaseGateway : IAsyncLifetime, IAsyncDisposable
{
    private WebApplication? _app;

    public string DataDirectory { get; } = Directory.CreateTempSubdirectory("quorate-upgraded-").FullName;

    public Uri Address { get; private set; } = null!;

    public ApiClient Api { get; private set; } = null!;

    public string Token => File.ReadAllText(Path.Combine(DataDirectory, "admin-token")).Trim();

    internal ClusterClient Cluster => _app!.Services.GetRequiredService<ClusterClient>();

    internal Region Region => _app!.Services.GetRequiredService<Region>();

    public static string PathOf(string file) => Path.Combine(AppContext.BaseDirectory, "Compatibility", "12eb07b6", file);

    public static async Task<FirstReleaseGateway> StartAsync(params string[] settings)
    {
        var gateway = new FirstReleaseGateway();
        await gateway.UnpackAsync();
        await gateway.RestartAsync(settings);
        return gateway;
    }

    public async Task InitializeAsync()
    {
        await UnpackAsync();
        await RestartAsync();
    }

    public async Task UnpackAsync()
    {
        await using var archive = new GZipStream(File.OpenRead(PathOf("data.tar.gz")), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(archive, DataDirectory, overwriteFiles: false);
    }

    public async Task RestartAsync(params string[] settings)
    {
        await StopAsync();
        settings = TestTiming.WithDefaults(settings);
        var builder = GatewayApplication.CreateBuilder(
            ["--urls=http://127.0.0.1:0", $"--Cluster:DataDirectory={DataDirectory}", "--Cluster:Embedded:Nodes=1", .. settings]);
        ErrorLog.ReplaceConsole(builder.Logging);
        _app = builder.BuildGateway();
        _app.Services.GetRequiredService<RegionSet>().Start();
        await _app.StartAsync();
        var address = _app.Services.GetRequiredService<OwnAddress>();
        address.Set(_app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses);
        await Eventually.HoldsAsync(() => _app.Services.GetRequiredService<OwnToken>().Value is not null);
        (Address, Api) = (address.Url, new ApiClient(address.Url, token: Token));
    }

    /// <summary>Creates an administrator's account, and returns a client that is signed in with it.</summary>
    public async Task<ApiClient> SignInAsync(string account)
    {
        (await Api.PutAsync(Routes.Account(account), """{"roles":["admin"]}""")).Ok();
        return new ApiClient(Address, token: (await Api.PostAsync(Routes.Account(account) + "/tokens", "{}")).Ok()["token"].GetString());
    }

    public async Task DisposeAsync()
    {
        await StopAsync();
        Directory.Delete(DataDirectory, recursive: true);
    }

    async ValueTask IAsyncDisposable.DisposeAsync() => await DisposeAsync();

    private async Task StopAsync()
    {
        Api?.Dispose();
        if (_app is not null)
        {
            await _app.StopAsync();
            await _app.DisposeAsync();
        }
    }
}
