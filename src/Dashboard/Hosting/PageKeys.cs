using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Quorate.Dashboard.Hosting;

/// <summary>
/// A page carries encrypted component descriptors, and its circuit fails at a gateway that lacks the key. The page therefore sends a sample of
/// ciphertext when it connects. Such a gateway rejects the connection, and <c>connection.js</c> tries another gateway.
/// </summary>
internal static class PageKeys
{
    private const string Purpose = "Quorate.Console.PageKeys";

    public static string CreateSample(IDataProtectionProvider protection) => protection.CreateProtector(Purpose).Protect("");

    public static void UsePageKeys(this IApplicationBuilder app) => app.Use(next => context =>
    {
        if (context.Request.Path.StartsWithSegments("/_blazor") && LacksKey(context))
        {
            context.Response.StatusCode = StatusCodes.Status409Conflict;
            return Task.CompletedTask;
        }

        return next(context);
    });

    private static bool LacksKey(HttpContext context)
    {
        if (context.Request.Query["keys"] is not [{ } sample])
        {
            return false;
        }

        try
        {
            context.RequestServices.GetRequiredService<IDataProtectionProvider>().CreateProtector(Purpose).Unprotect(sample);
            return false;
        }
        catch (CryptographicException)
        {
            return true;
        }
    }
}
