using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using AngleSharp.Dom;
using Bunit.Rendering;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Forms;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using MudBlazor;
using Quorate.Client;
using Quorate.Dashboard.Live;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests;

/// <summary>The console with a fake gateway behind it.</summary>
/// <remarks>
/// Timers and live data render on other threads. The helpers therefore wait until the feeds have delivered their messages, and then navigate, read and
/// act on the renderer's thread. Tests must not call <c>NavigateTo</c>, <c>Find</c> or <c>FindAll</c> directly on a page that follows live data.
/// </remarks>
public abstract class ConsoleContext : BunitContext, IAsyncLifetime
{
    /// <summary>Longer than a tick and a coalescing interval on a busy machine.</summary>
    protected static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>A page is drawn with what the layout has around it: menus and dialogs stand outside of it.</summary>
    private static readonly ConditionalWeakTable<IComponent, IRenderedComponent<ContainerFragment>> Frames = [];

    /// <summary>Conditions are polled, because one on requests or on the address can become true without a render.</summary>
    private static readonly TimeSpan Recheck = TimeSpan.FromMilliseconds(15);

    /// <summary>Set while test code runs on the renderer's thread, where a wait would never end.</summary>
    [ThreadStatic]
    private static bool t_onRenderer;

    private protected SettableClock Time { get; } = new();

    private protected FakeLiveFeed Feed { get; }

    /// <summary>The feed of views that follow something of their own.</summary>
    private protected FakeLiveFeed Bus { get; }

    /// <summary>The feeds of the other regions.</summary>
    private readonly ConcurrentDictionary<string, FakeLiveFeed> _elsewhere = [];
    private readonly HashSet<string> _openedFeeds = [];

    private protected FakeGateway Gateway { get; } = new();

    protected ConsoleContext()
    {
        Feed = new FakeLiveFeed(Time);
        Bus = new FakeLiveFeed(Time);
        JSInterop.Mode = JSRuntimeMode.Loose;
        JSInterop.SetupModule("./_content/Quorate.Dashboard/dashboard.js").Mode = JSRuntimeMode.Loose;
        Services.AddLogging().AddOptions();
        Services.AddSingleton<TimeProvider>(Time);
        Services.AddScoped<ILiveFeed>(_ => Feed);
        Services.AddScoped<Func<ILiveFeed>>(_ => () => Bus);
        Services.AddScoped<Func<string, ILiveFeed>>(_ => OpenFeed);
        Services.AddScoped(provider => new QuorateClient(new HttpClient(
            new Dashboard.Hosting.LateAddressHandler(
                () => new Uri("http://gateway.test"), () => ShownRegion.FilterOf(provider.GetRequiredService<NavigationManager>().Uri), Gateway))
        { BaseAddress = Dashboard.Hosting.LateAddressHandler.Placeholder }));
        Services.AddCircuitState();
        Services.AddSingleton(new Owner(this));
        SetRendererInfo(new RendererInfo("Server", true));
    }

    Task IAsyncLifetime.InitializeAsync() => Task.CompletedTask;

    /// <summary>The circuit's services end asynchronously, which xunit's plain dispose would not wait for.</summary>
    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    private protected LiveState Live => Services.GetRequiredService<LiveState>();

    private protected FakeLiveFeed FeedOf(string region) => _elsewhere.GetOrAdd(region, _ => new FakeLiveFeed(Time));

    /// <summary>The feed of an open object's region, while the page follows that region too.</summary>
    private protected FakeLiveFeed? LocatedFeed { get; set; }

    private protected string Address => OnRenderer(() => Services.GetRequiredService<NavigationManager>().Uri["http://localhost".Length..]);

    /// <summary>Called from another thread, a busy renderer would only queue the navigation.</summary>
    private protected void Navigate(string address) => OnRenderer(() => Services.GetRequiredService<NavigationManager>().NavigateTo(address));

    /// <summary>Goes to an address and renders the page there, with live data flowing.</summary>
    private protected IRenderedComponent<TPage> Open<TPage>(string address)
        where TPage : IComponent
    {
        Live.Start();
        Services.GetRequiredService<Ticker>().Start();
        Navigate(address);
        Services.GetRequiredService<OtherRegions>().Start();
        return Framed<TPage>(builder =>
        {
            builder.OpenComponent<TPage>(0);
            builder.CloseComponent();
        });
    }

    private protected IRenderedComponent<T> FramedWith<T>(params (string Name, object? Value)[] parameters)
        where T : IComponent => Framed<T>(builder =>
    {
        builder.OpenComponent<T>(0);
        foreach (var (name, value) in parameters)
        {
            builder.AddComponentParameter(1, name, value);
        }

        builder.CloseComponent();
    });

    private protected IRenderedComponent<T> Framed<T>(RenderFragment content)
        where T : IComponent
    {
        // Menus and dialogs have one place in a document.
        DisposeComponentsAsync().GetAwaiter().GetResult();
        var frame = Render(builder =>
        {
            builder.OpenComponent<MudPopoverProvider>(0);
            builder.CloseComponent();
            builder.OpenComponent<MudDialogProvider>(1);
            builder.CloseComponent();
            builder.OpenComponent<MudSnackbarProvider>(2);
            builder.CloseComponent();
            builder.AddContent(3, content);
        });
        var component = OnRenderer(() => frame.FindComponent<T>());
        Frames.Add(component.Instance, frame);
        return component;
    }

    /// <summary>The whole row, of which a table's test id marks the first cell's content.</summary>
    private protected static IElement Line(IElement row) => row.Closest("tr")!;

    /// <summary>In whose part of a page an element stands, while all regions are shown.</summary>
    private protected static string? RegionOf(IElement element) => element.Closest("[data-testid='of-region']")!.GetAttribute("data-key");

    /// <summary>The text around a field that is marked as invalid; empty if the field is not marked.</summary>
    private protected static string ErrorAt<T>(IRenderedComponent<T> page, string testId)
        where T : IComponent =>
        Find(page, testId) is var input && input.GetAttribute("aria-invalid") == "true" ? input.Closest(".mud-input-control")!.TextContent : "";

    /// <summary>Asserts that the page has these test ids, and in this order.</summary>
    private protected static void AssertOrder<T>(IRenderedComponent<T> page, params string[] testIds)
        where T : IComponent => Assert.Equal(
        testIds, Query(page, "[data-testid]").Select(each => each.GetAttribute("data-testid")!).Intersect(testIds));

    /// <summary>Goes where a link leads.</summary>
    private protected void Follow<T>(IRenderedComponent<T> page, string testId)
        where T : IComponent => Navigate(Find(page, testId).GetAttribute("href")!);

    /// <summary>Waits for an element with this test id; within <see cref="Eventually"/>, which waits itself, it must be there.</summary>
    private protected static IElement Find<T>(IRenderedComponent<T> page, string testId)
        where T : IComponent => Until(page, () => All(page, testId) is [var first, ..] ? first : throw new ElementNotFoundException(testId));

    /// <summary>As <see cref="Find"/>, by a selector and within the page itself.</summary>
    private protected static IElement First<T>(IRenderedComponent<T> page, string selector)
        where T : IComponent => Until(page, () => Query(page, selector) is [var first, ..] ? first : throw new ElementNotFoundException(selector));

    private protected static IReadOnlyList<IElement> All<T>(IRenderedComponent<T> page, string testId)
        where T : IComponent =>
        Frames.TryGetValue(page.Instance, out var frame) ? Query(frame, $"[data-testid='{testId}']") : Query(page, $"[data-testid='{testId}']");

    private protected static IReadOnlyList<IElement> Query<T>(IRenderedComponent<T> page, string selector)
        where T : IComponent => ContextOf(page).Settled().OnRenderer<IElement[]>(() => [.. page.FindAll(selector)]);

    /// <summary>
    /// Does something to an element. It is looked for and acted on in one turn of the renderer: live data may draw the page again at any
    /// time, and an element from before has no handler any more. What the page does at once has been done on return.
    /// </summary>
    private protected static void Act<T>(IRenderedComponent<T> page, string testId, Action<IElement> act, Func<IElement, bool>? which = null)
        where T : IComponent
    {
        which ??= _ => true;
        ContextOf(page).Settled();
        while (!ContextOf(page).OnRenderer(TryAct))
        {
            Eventually(page, () => Assert.Contains(All(page, testId), element => which(element)));
        }

        bool TryAct()
        {
            var element = All(page, testId).FirstOrDefault(which);
            if (element is not null)
            {
                act(element);
            }

            return element is not null;
        }
    }

    private protected static void Press<T>(IRenderedComponent<T> page, string testId, Func<IElement, bool>? which = null)
        where T : IComponent => Act(page, testId, element => element.Click(), which);

    /// <summary>Opens or closes a menu.</summary>
    private protected static void Menu<T>(IRenderedComponent<T> page, string testId)
        where T : IComponent => Act(page, testId, menu => (menu.Matches("button") ? menu : menu.QuerySelector("button"))!.Click());

    /// <summary>Clicks a column's head.</summary>
    private protected static void Sort<T>(IRenderedComponent<T> page, string title)
        where T : IComponent =>
        ContextOf(page).Settled().OnRenderer(() => Query(page, ".sortable-column-header").First(head => head.TextContent.Trim() == title).Click());

    private protected static void Type<T>(IRenderedComponent<T> page, string testId, string text)
        where T : IComponent => Act(page, testId, input => input.Input(text));

    /// <summary>Opens a select field and presses one of its values.</summary>
    private protected static void Choose<T>(IRenderedComponent<T> page, string testId, string value)
        where T : IComponent
    {
        Act(page, testId, field => field.MouseDown());
        Press(page, "select-value", choice => choice.GetAttribute("data-key") == value);
    }

    /// <summary>Chooses a file in the dialog that is open.</summary>
    private protected static void ChooseFile<T>(IRenderedComponent<T> page, string name, string content)
        where T : IComponent => Frames.First(frame => ReferenceEquals(frame.Key, page.Instance)).Value.FindComponent<InputFile>().UploadFiles(InputFileContent.CreateFromText(content, name));

    /// <summary>Types the name that a destructive dialog asks for, unless the test has typed one.</summary>
    private protected static void TypeName<T>(IRenderedComponent<T> page)
        where T : IComponent
    {
        if (All(page, "confirm-input") is [var input] && string.IsNullOrEmpty(input.GetAttribute("value")))
        {
            Type(page, "confirm-input", Find(page, "confirm-name").TextContent);
        }
    }

    /// <summary>Submits the form that an element is or has, after <see cref="TypeName"/>.</summary>
    private protected static void Submit<T>(IRenderedComponent<T> page, string testId)
        where T : IComponent
    {
        Find(page, testId);
        TypeName(page);
        Act(page, testId, element => (element.Matches("form") ? element : element.QuerySelector("form"))!.Submit());
    }

    private protected static void Eventually<T>(IRenderedComponent<T> page, Action assertion)
        where T : IComponent
    {
        var (context, began) = (ContextOf(page).Settled(), Stopwatch.GetTimestamp());
        while (true)
        {
            try
            {
                context.OnRenderer(assertion);
                return;
            }
            catch (Exception) when (Stopwatch.GetElapsedTime(began) < Patience)
            {
                if (context.Renderer.UnhandledException is var crash && crash.Wait(Recheck))
                {
                    throw new InvalidOperationException("A component has thrown an exception.", crash.Result);
                }
            }
        }
    }

    /// <summary>Has the console know that there are eu, us and ap.</summary>
    private protected void ShowRegions()
    {
        Services.GetRequiredService<IOptions<DashboardOptions>>().Value.Regions = ["eu", "us", "ap"];
        Feed.Snapshot(Topics.Lag, RegionExamples.Lag(RegionExamples.Three()));
    }

    private protected void ShowCluster(Topology topology) => Feed.Snapshot(Topics.Topology, topology);

    /// <summary>A fake feed delivers each message once, so two subscribers cannot share it.</summary>
    private ILiveFeed OpenFeed(string region) =>
        _openedFeeds.Add(region) || LocatedFeed is null ? FeedOf(region) : LocatedFeed;

    private static ConsoleContext ContextOf<T>(IRenderedComponent<T> page)
        where T : IComponent => page.Services.GetRequiredService<Owner>().Context;

    private static IElement Until<T>(IRenderedComponent<T> page, Func<IElement> find)
        where T : IComponent
    {
        if (t_onRenderer)
        {
            return find();
        }

        IElement? found = null;
        Eventually(page, () => found = find());
        return found!;
    }

    /// <summary>Waits until the components have been notified of every message that was sent. Their renders are then ahead of the next read.</summary>
    private ConsoleContext Settled()
    {
        if (!t_onRenderer && Live.IsStarted)
        {
            var others = _elsewhere.IsEmpty ? [] : Services.GetRequiredService<OtherRegions>().All.Skip(1).Where(region => region.Live.IsStarted).ToList();
            Assert.True(SpinWait.SpinUntil(
                () => Feed.IsDrained && Live.IsIdle && others.TrueForAll(region => FeedOf(region.Id!).IsDrained && region.Live.IsIdle), Patience));
        }

        return this;
    }

    private void OnRenderer(Action act) => OnRenderer(() =>
    {
        act();
        return true;
    });

    private TResult OnRenderer<TResult>(Func<TResult> read) => t_onRenderer ? read() : Renderer.Dispatcher.InvokeAsync(() =>
    {
        t_onRenderer = true;
        try
        {
            return read();
        }
        finally
        {
            t_onRenderer = false;
        }
    }).GetAwaiter().GetResult();

    /// <summary>Lets a static helper find the test that has rendered a component.</summary>
    private sealed record Owner(ConsoleContext Context);
}
