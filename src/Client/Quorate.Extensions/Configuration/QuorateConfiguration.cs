using Microsoft.Extensions.Configuration;

namespace Quorate.Extensions;

/// <summary>Keys as settings that reload when they change. Under the prefix <c>shop/</c>, the key <c>shop/Mail/Smtp</c> with <c>{ "Port": 25 }</c> is <c>Mail:Smtp:Port</c>.</summary>
public static class QuorateConfiguration
{
    /// <param name="connection">See <see cref="QuorateConnection.Parse"/>.</param>
    /// <param name="optional">Whether the application starts while Quorate is away; the settings then arrive when it is back.</param>
    /// <param name="failed">
    /// Receives why settings could not be loaded; default: the host's log, or standard error without a host.
    /// Those loaded last stay, and it is tried again.
    /// </param>
    public static IConfigurationBuilder AddQuorate(this IConfigurationBuilder builder, string connection, string prefix, bool optional = false, Action<Exception>? failed = null) =>
        builder.AddQuorate(options => options.Connection = connection, prefix, optional, failed);

#pragma warning disable RS0026 // The first argument distinguishes the overloads.
    /// <summary>With the options of <c>services.AddQuorate</c>, such as a token provider.</summary>
    /// <exception cref="FormatException">The connection string is not valid.</exception>
    /// <exception cref="ArgumentException">An option is not valid.</exception>
    public static IConfigurationBuilder AddQuorate(
        this IConfigurationBuilder builder, Action<QuorateOptions> configure, string prefix, bool optional = false,
        Action<Exception>? failed = null)
    {
        var options = new QuorateOptions();
        configure(options);
        return builder.Add(new Source(from => new(Connect, Calls.Folder(prefix), optional, failed)
        {
            InMemory = InMemoryConfiguration.For(from),
        }));

        (QuorateClient, IDisposable?) Connect()
        {
            var connection = QuorateConnection.Parse(options.Connection ?? "");
            if (options.Errors() is [_, ..] errors)
            {
                throw new ArgumentException(string.Join(' ', errors), nameof(configure));
            }

            var http = connection.CreateHttpClient(options);
            return (options.CreateClient(http), http);
        }
    }
#pragma warning restore RS0026

    /// <summary>Over a client that the caller owns.</summary>
    public static IConfigurationBuilder AddQuorate(this IConfigurationBuilder builder, QuorateClient client, string prefix, bool optional = false, Action<Exception>? failed = null) =>
        builder.Add(new Source(_ => new(() => (client, null), Calls.Folder(prefix), optional, failed)));

    private sealed class Source(Func<IConfigurationBuilder, KeyConfigurationProvider> create) : IConfigurationSource
    {
        public IConfigurationProvider Build(IConfigurationBuilder builder) => create(builder);
    }
}
