namespace Quorate.Byzantine.Network;

/// <summary>
/// Moves each large payload to each member once, however often the consensus core repeats the record or a block that contains it.
/// <code>
///   consensus stream:  votes, outlines ──▶      ◀── request      unavailable ──▶
///   payload stream:    payloads ─────────▶      (its own window, so votes overtake it)
/// </code>
/// </summary>
/// <remarks>Thread-safe. Payloads are hashed, and messages are rebuilt and delivered, outside of the lock.</remarks>
/// <param name="clock">Monotonic milliseconds.</param>
internal sealed class PayloadExchange(Func<long> clock)
{
    public const string Protocol = "/quorate/payloads/1.0.0";

    /// <summary>How long a relayed message waits for each other peer that is already sending its payload. That peer may be faulty.</summary>
    public const int PatienceMs = 1000;

    private const byte OutlineTag = 0x81;
    private const byte RequestTag = 0x82;
    private const byte UnavailableTag = 0x83;

    private readonly Lock _gate = new();
    private readonly List<PayloadLink> _links = [];

    public void Add(PayloadLink link)
    {
        using var alone = _gate.EnterScope();
        _links.Add(link);
    }

    public void Remove(PayloadLink link)
    {
        using var alone = _gate.EnterScope();
        _links.Remove(link);
    }

    /// <returns>False if the message was dropped.</returns>
    public bool Send(PayloadLink link, OutgoingMessage message)
    {
        if (message.LargeRecords is [])
        {
            return link.Send(message.Whole);
        }

        using var alone = _gate.EnterScope();
        if (link.SendPayload is null)
        {
            var id = Hash.Of(message.Outlined);
            return !link.SentWhole.Find(id).IsEmpty || (link.Send(message.Whole) && link.SentWhole.Add(id, message.Outlined, clock()));
        }

        var isRepeated = message.LargeRecords.Count(record => link.Offered.Add(record.Digest, record.Payload, clock())) == 0;
        var delivery = message.Delivery == PayloadDelivery.Pushed && isRepeated ? PayloadDelivery.Relayed : message.Delivery;
        var isSent = link.Send((byte[])[OutlineTag, (byte)delivery, .. message.Outlined]);
        if (isSent && delivery == PayloadDelivery.Pushed)
        {
            Supply(link, message.LargeRecords[0].Digest);
        }

        return isSent;
    }

    /// <summary>Takes a frame of the consensus stream.</summary>
    /// <exception cref="FormatException">The frame is invalid.</exception>
    public void OnFrame(PayloadLink link, ReadOnlyMemory<byte> frame)
    {
        switch (frame.Span)
        {
            case [OutlineTag, ..]:
                var (delivery, outline) = ChainCodec.Decode(frame[1..], (ref reader) => (reader.OneOf<PayloadDelivery>(), Outline.Read(ref reader)));
                OnOutline(link, new IncompleteMessage(Hash.Of(frame.Span), outline, clock()), delivery);
                break;
            case [RequestTag, ..]:
                Supply(link, ChainCodec.Decode(frame[1..], Hash.Read));
                break;
            case [UnavailableTag, ..]:
                OnUnavailable(link, ChainCodec.Decode(frame[1..], Hash.Read));
                break;
            default:
                link.Deliver(frame);
                break;
        }
    }

    /// <summary>Takes a frame of the payload stream. It completes the messages of every peer.</summary>
    public void OnPayload(PayloadLink from, ReadOnlyMemory<byte> payload)
    {
        var (digest, complete) = (Hash.Of(payload.Span), new List<(PayloadLink Link, IncompleteMessage Message)>());
        lock (_gate)
        {
            from.Received.Add(digest, payload, clock());
            from.Awaited.Remove(digest);
            foreach (var link in _links)
            {
                foreach (var message in link.Incomplete.FindAll(each => each.Take(wanted => wanted == digest ? payload : default)))
                {
                    link.Incomplete.Remove(message);
                    complete.Add((link, message));
                }
            }
        }

        complete.ForEach(each => each.Link.Deliver(each.Message.Outline.Fill(each.Message.Payloads)));
    }

    /// <summary>Frees what has expired, and requests overdue payloads from further peers.</summary>
    public void Maintain()
    {
        using var alone = _gate.EnterScope();
        foreach (var link in _links)
        {
            link.Expire(clock());
            link.Incomplete.ForEach(message => Await(link, message, PayloadDelivery.Relayed));
        }
    }

    private void OnOutline(PayloadLink link, IncompleteMessage message, PayloadDelivery delivery)
    {
        lock (_gate)
        {
            if (!message.Take(Find))
            {
                if (!link.Incomplete.Exists(each => each.Id == message.Id) && link.HasRoomFor(message.Outline))
                {
                    link.Incomplete.Add(message);
                    Await(link, message, delivery);
                }

                return;
            }
        }

        link.Deliver(message.Outline.Fill(message.Payloads));
    }

    private void OnUnavailable(PayloadLink link, Hash digest)
    {
        using var alone = _gate.EnterScope();
        if (link.Awaited.Remove(digest))
        {
            link.Incomplete.RemoveAll(message => message.Missing.Contains(digest));
        }
    }

    private void Await(PayloadLink link, IncompleteMessage message, PayloadDelivery delivery)
    {
        foreach (var digest in message.Missing)
        {
            var waitMs = delivery == PayloadDelivery.Relayed ? PatienceMs * _links.Count(each => each.Awaited.ContainsKey(digest)) : 0;
            if (clock() - message.SinceMs >= waitMs && link.Awaited.Count < PayloadLink.MaxAwaited && link.Awaited.TryAdd(digest, clock())
                && delivery != PayloadDelivery.Pushed)
            {
                link.Send((byte[])[RequestTag, .. digest.ToArray()]);
            }
        }
    }

    private void Supply(PayloadLink link, Hash digest)
    {
        using var alone = _gate.EnterScope();
        if (link.Offered.Find(digest) is not { IsEmpty: false } payload || link.SendPayload?.Invoke(payload) != true)
        {
            link.Send((byte[])[UnavailableTag, .. digest.ToArray()]);
        }
    }

    private ReadOnlyMemory<byte> Find(Hash digest) =>
        _links.Select(link => link.Received.Find(digest)).Concat(_links.Select(link => link.Offered.Find(digest))).FirstOrDefault(each => !each.IsEmpty);
}
