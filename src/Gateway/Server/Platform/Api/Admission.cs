using Microsoft.AspNetCore.Http.Features;
using Quorate.Core.StateMachine.Audit;

namespace Quorate.Server.Platform.Api;

/// <summary>What is known of whoever sent a request.</summary>
/// <param name="Audit">Null for what only reads.</param>
internal record Admission(Owner? Owner, AuditContext? Audit)
{
    /// <summary>Its command is on its way, and may take the caller's own rights: he gets the answer all the same.</summary>
    public bool ChangesAccess { get; set; }

    /// <returns>Null where nobody signs in.</returns>
    public static Admission? Of(HttpContext context) =>
        (Admission?)(context.Features[typeof(Admission)] ?? (context.Features.Get<IItemsFeature>()?.Items.TryGetValue(typeof(Admission), out var item) == true ? item : null));

    /// <param name="isHub">A hub that is polled sees a copy of the request, which has its items and not its features. Other requests are spared the items' dictionary.</param>
    public void AttachTo(HttpContext context, bool isHub = false)
    {
        context.Features[typeof(Admission)] = this;
        if (isHub)
        {
            context.Items[typeof(Admission)] = this;
        }
    }
}
