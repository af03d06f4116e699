using System.Collections.Concurrent;
using Quorate.Core.Codec;
using Quorate.Core.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Logs.Logs;
using Quorate.Node.Replication.Regions;
using Quorate.Node.Transport;

namespace Quorate.Logs.Regions;

/// <summary>
/// Carries what regions ask each other through one topic, for regions that reach a broker but not each other. Every gateway reads all of it and takes what is addressed to
/// its region. Only what may be lost, repeated and reordered travels here, so nothing depends on what the broker keeps.
/// </summary>
/// <param name="answer">Answers a question of another region.</param>
public sealed class RegionTopic(ICommandLog topic, string self, ClusterSecret secret, Func<RegionMessage, CancellationToken, Task<RegionMessage>> answer)
{
    /// <summary>Of questions that are being answered, and of messages of which a part has come. What is beyond is asked again.</summary>
    private const int MaxUnderWay = 64;

    private const string Purpose = "topic";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<long, TaskCompletionSource<(long Gateway, byte[] Frame)>> _asked = new();
    private readonly long _id = Random.Shared.NextInt64();

    // As a connection would, questions stay with the gateway of a region that answered first, until it fails.
    private readonly ConcurrentDictionary<string, long?> _gateways = new();
    private readonly OrderedDictionary<long, MemoryStream> _begun = [];
    private readonly TaskCompletionSource _listening = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SemaphoreSlim _answering = new(MaxUnderWay);
    private string? _failure;

    public Link To(string region) => new(this, region);

    /// <summary>Reads from now on, until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancel)
    {
        while (!cancel.IsCancellationRequested)
        {
            try
            {
                var now = await topic.AppendAsync([], cancel);
                _listening.TrySetResult();
                _failure = null;
                await foreach (var record in topic.ReadAsync(now, cancel).SelectMany(records => records))
                {
                    Take(record.Data, cancel);
                }
            }
            catch (Exception error)
            {
                _failure = error.Message;
                await Task.Delay(Pause, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private void Take(ReadOnlyMemory<byte> record, CancellationToken cancel)
    {
        if (Open(record) is not { } part || Join(part) is not { } frame)
        {
            return;
        }

        if (part.Answers is { } question)
        {
            _asked.GetValueOrDefault(question)?.TrySetResult((part.Sender, frame));
        }
        else if (_answering.Wait(0, cancel))
        {
            _ = AnswerAsync(part, frame, cancel);
        }
    }

    /// <returns>Null when it is for another region, or from somebody who does not know the secret.</returns>
    private Part? Open(ReadOnlyMemory<byte> record)
    {
        try
        {
            var reader = new ByteReader(record);
            var (to, part) = (reader.String(), new Part(reader.OptionalInt64(), reader.String(), reader.Int64(), reader.Int64(), reader.OptionalInt64(), reader.VarInt(), reader.Bool(), reader.Bytes()));
            return to == self && (part.Receiver ?? _id) == _id && RegionFrame.KeyOf(secret, Purpose, record.Span[..reader.Position], reader.String()) is not null ? part : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <returns>The message, once it is whole.</returns>
    private byte[]? Join(Part part)
    {
        if (part.Offset == 0 && _begun.TryAdd(part.Message, new MemoryStream()) && _begun.Count > MaxUnderWay)
        {
            _begun.RemoveAt(0);
        }

        if (!_begun.TryGetValue(part.Message, out var bytes) || bytes.Length != part.Offset)
        {
            return null;
        }

        bytes.Write(part.Bytes.Span);
        return part.IsLast && _begun.Remove(part.Message) ? bytes.ToArray() : null;
    }

    private async Task AnswerAsync(Part asked, byte[] frame, CancellationToken cancel)
    {
        try
        {
            await SendAsync(asked.From, asked.Sender, Random.Shared.NextInt64(), asked.Message, await answer(RegionFrame.Open(frame), cancel), cancel);
        }
        catch (RegionLinkException refusal)
        {
            // Where all were asked, one that can answer goes first.
            await Task.Delay(asked.Receiver is null ? Pause : TimeSpan.Zero, cancel);
            await SendAsync(asked.From, asked.Sender, Random.Shared.NextInt64(), asked.Message, new RefusedAnswer(refusal.Code, refusal.Message), cancel);
        }
        finally
        {
            // An answer that could not be sent is asked for again.
            _answering.Release();
        }
    }

    private async Task<T> AskAsync<T>(string region, RegionQuestion question, long waitMs, CancellationToken cancel)
        where T : RegionMessage
    {
        var id = Random.Shared.NextInt64();
        var answered = _asked[id] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Patience + TimeSpan.FromMilliseconds(waitMs));
        try
        {
            await _listening.Task.WaitAsync(limit.Token);
            await SendAsync(region, _gateways.GetValueOrDefault(region), id, null, question, limit.Token);
            var (gateway, frame) = await answered.Task.WaitAsync(limit.Token);
            var message = RegionFrame.Open(frame);
            _gateways[region] = message is RefusedAnswer ? null : gateway;
            return message is RefusedAnswer refused ? throw new RegionLinkException(refused.Code, refused.Detail) : (T)message;
        }
        catch (Exception error) when (error is not RegionLinkException && !cancel.IsCancellationRequested)
        {
            _gateways[region] = null;
            var why = _failure ?? (error is OperationCanceledException ? "it is down or uses a different secret" : error.Message);
            throw new RegionLinkException(RefusalCodes.Unavailable, $"Region {region} does not respond through the topic: {why}.", error);
        }
        finally
        {
            _asked.TryRemove(id, out _);
        }
    }

    private async Task SendAsync(string to, long? gateway, long id, long? answers, RegionMessage message, CancellationToken cancel)
    {
        var (frame, offset) = (RegionFrame.Seal(message), 0);
        foreach (var part in frame.Chunk(ICommandLog.MaxPartBytes))
        {
            var record = new ByteWriter().String(to).OptionalInt64(gateway).String(self).Int64(_id).Int64(id).OptionalInt64(answers).VarInt(offset).Bool((offset += part.Length) == frame.Length).Bytes(part);
            await topic.AppendAsync(record.String(RegionFrame.ProveRequest(secret, Purpose, record.WrittenSpan)).ToArray(), cancel);
        }
    }

    /// <param name="Receiver">Null: every gateway of the region.</param>
    /// <param name="Answers">The message that this one answers; null: it is a question.</param>
    private sealed record Part(long? Receiver, string From, long Sender, long Message, long? Answers, long Offset, bool IsLast, ReadOnlyMemory<byte> Bytes);

    /// <summary>The way to one other region.</summary>
    public sealed class Link(RegionTopic topic, string region) : IRegionLink, IRegionChunks
    {
        public Task<HelloAnswer> HelloAsync(HelloRequest request, CancellationToken cancel) => topic.AskAsync<HelloAnswer>(region, request, 0, cancel);

        public Task<PushAnswer> PushAsync(PushRequest request, CancellationToken cancel) => topic.AskAsync<PushAnswer>(region, request, 0, cancel);

        public Task<PullAnswer> PullAsync(PullRequest request, CancellationToken cancel) => topic.AskAsync<PullAnswer>(region, request, request.WaitMs, cancel);

        public Task<CopyAnswer> CopyAsync(CopyRequest request, CancellationToken cancel) => topic.AskAsync<CopyAnswer>(region, request, 0, cancel);

        public Task<ChunkAnswer> ChunkAsync(ChunkRequest request, CancellationToken cancel) => topic.AskAsync<ChunkAnswer>(region, request, 0, cancel);
    }
}
