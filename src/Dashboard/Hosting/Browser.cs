using System.IO.Pipelines;
using Microsoft.JSInterop;

namespace Quorate.Dashboard.Hosting;

/// <summary>The few things only the browser can do. Nothing here works while prerendering.</summary>
public sealed class Browser(IJSRuntime script) : IAsyncDisposable
{
    private const string Module = "./_content/Quorate.Dashboard/dashboard.js";

    private Task<IJSObjectReference>? _module;

    /// <summary>As of the page's load; null if they are unknown. They are also known while prerendering.</summary>
    internal BrowserTraits? Traits { get; set; }

    public ValueTask<bool> CopyAsync(string text) => InvokeAsync<bool>("copy", text);

    /// <summary>Lets the browser save a file that is sent while it is written, no faster than the browser takes it. When writing fails, there is no file.</summary>
    /// <exception cref="InvalidOperationException">The browser did not take it.</exception>
    public async Task SaveAsync(string name, string mediaType, Func<Stream, Task> write)
    {
        var pipe = new Pipe();
        var receiving = ReceiveAsync(pipe.Reader, mediaType);
        string? saved = null;
        try
        {
            await write(pipe.Writer.AsStream(leaveOpen: true));
            saved = name;
        }
        finally
        {
            // A stream that broke off would end the circuit: it is the browser that forgets what came.
            await pipe.Writer.CompleteAsync();
            await InvokeAsync<bool>("save", await receiving, saved);
        }
    }

    /// <summary>Whether the window is as narrow as a phone's.</summary>
    public ValueTask<bool> IsNarrowAsync() => InvokeAsync<bool>("isNarrow");

    /// <summary>The ids of a table's columns that are hidden for lack of room.</summary>
    internal async Task<string[]> FoldedColumnsAsync(ElementReference table) =>
        await InvokeAsync<string[]?>("foldedColumns", table) ?? [];

    public ValueTask<bool> FocusAsync(ElementReference element) => InvokeAsync<bool>("focusFirst", element);

    /// <summary>What <see cref="RememberAsync"/> stored here, be it long ago.</summary>
    public ValueTask<T?> RecallAsync<T>(string name) => InvokeAsync<T?>("recall", name);

    public ValueTask<bool> RememberAsync<T>(string name, T value) => InvokeAsync<bool>("store", name, value);

    /// <summary>Deletes the drafts of a form that was saved or cancelled. The caller does not wait for the browser, which may be disconnected.</summary>
    /// <param name="scope">The name of its <see cref="Components.Controls.DraftScope"/>.</param>
    public void DropDrafts(string scope) => _ = InvokeAsync<bool>("dropDrafts", scope).AsTask();

    /// <summary>Calls a global function, because importing the module would take another round trip.</summary>
    internal async Task ReadTraitsAsync()
    {
        try
        {
            Traits = await script.InvokeAsync<BrowserTraits?>("quorateTraits") ?? Traits;
        }
        catch (Exception exception) when (exception is JSException or JSDisconnectedException or TaskCanceledException)
        {
            // The browser has not answered. The values of the cookies remain.
        }
    }

    /// <summary>Makes the browser call the receiver's <c>SetHiddenAsync</c> when the page is hidden or shown.</summary>
    internal async Task WatchVisibilityAsync<T>(DotNetObjectReference<T> receiver)
        where T : class => await InvokeAsync<object?>("watchVisibility", receiver);

    public async ValueTask DisposeAsync()
    {
        if (_module is { IsCompletedSuccessfully: true })
        {
            try
            {
                await (await _module).DisposeAsync();
            }
            catch (JSDisconnectedException)
            {
                // The browser is gone, and the module with it.
            }
        }
    }

    private async ValueTask<T> InvokeAsync<T>(string function, params object?[] arguments)
    {
        try
        {
            var module = await ImportAsync();
            return await module.InvokeAsync<T>(function, arguments);
        }
        catch (JSDisconnectedException)
        {
            // The user has left the page. That is not a failure of its circuit.
            return default!;
        }
    }

    /// <returns>Where the browser has what it received.</returns>
    private async Task<string> ReceiveAsync(PipeReader content, string mediaType)
    {
        try
        {
            // A large file may take longer than other calls are given.
            return await (await ImportAsync()).InvokeAsync<string>("receive", CancellationToken.None, new DotNetStreamReference(content.AsStream()), mediaType);
        }
        catch (JSException exception)
        {
            throw new InvalidOperationException(exception.Message, exception);
        }
        finally
        {
            // Whoever writes waits for no reader any more.
            await content.CompleteAsync();
        }
    }

    private Task<IJSObjectReference> ImportAsync() => _module ??= script.InvokeAsync<IJSObjectReference>("import", Module).AsTask();
}
