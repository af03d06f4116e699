using Quorate.Core.Codec;
using Quorate.Core.Raft;
using Quorate.Node.Clients;
using Quorate.Node.Hosting;
using Quorate.Node.Transport;

namespace Quorate.Node.Tests.Transport;

public sealed class ContactMeterTests
{
    [Fact]
    public void Round_trip_excludes_the_time_that_the_peer_held_the_probe_and_needs_no_common_clock()
    {
        var offset = TimeSpan.FromHours(5);
        var here = new ContactMeter(new("far"), TimeSpan.Zero);
        var far = new ContactMeter(new("here"), offset);

        for (var ms = 1000; ms <= 3000; ms += 1000)
        {
            Assert.Null(here.Read(Ms(ms)).RoundTrip);
            far.OnProbe(here.TakeProbe(Ms(ms))!.Value, offset + Ms(ms + 30));
            here.OnProbe(far.TakeProbe(offset + Ms(ms + 400))!.Value, Ms(ms + 410));
        }

        Assert.Equal(Ms(40), here.Read(Ms(3500)).RoundTrip);
        Assert.Equal(Ms(90), here.Read(Ms(3500)).SinceEcho);
    }

    [Fact]
    public void Part_of_a_frame_counts_as_contact()
    {
        var meter = new ContactMeter(new("peer"), TimeSpan.Zero);
        Assert.False(meter.Read(Ms(100)).HasReceived);

        meter.OnConnected(Ms(200));
        meter.OnBytes(Ms(9000), partialBytes: 700);

        Assert.Equal(new(new("peer"), true, true, Ms(500), 700, null, null), meter.Read(Ms(9500)));
    }

    [Fact]
    public void Observations_survive_their_encoding()
    {
        var written = new NodeObservations(
            Ms(250), new LogIndex(7), [new(new("n2"), Ms(1500), true, 4096, 9000)], [new("n3")])
        {
            AppendedBytes = 1234,
            Contacts =
            [
                new(new("n2"), true, true, Ms(12), 5, Ms(3), Ms(40)),
                new(new("n3"), false, false, Ms(9000), 0, null, null),
            ],
        };
        var writer = new ByteWriter();

        NodeObservationsCodec.Write(writer, written);
        var reader = new ByteReader(writer.ToArray());
        var read = NodeObservationsCodec.Read(ref reader);

        Assert.Equal((written.ElectionTimeout, written.SavedIndex), (read.ElectionTimeout, read.SavedIndex));
        Assert.Equal(written.AppendedBytes, read.AppendedBytes);
        Assert.Equal(written.Backlogs, read.Backlogs);
        Assert.Equal(written.ReplacedVoters, read.ReplacedVoters);
        Assert.Equal(written.Contacts, read.Contacts);
    }

    private static TimeSpan Ms(int value) => TimeSpan.FromMilliseconds(value);
}
