using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Passes observations through the gateway's assessment and projection, as a poll does.</summary>
internal static class Polls
{
    /// <param name="observations">Of readers and queues, and the rows of other objects.</param>
    public static Reading ReadingOf(DateTimeOffset at, params IEnumerable<object> observations)
    {
        var reading = new Reading(at);
        reading.Readers.AddRange(observations.OfType<ReaderObservation>());
        reading.Queues.AddRange(observations.OfType<QueueObservation>());
        reading.Queues.AddRange(observations.OfType<SystemQueue>().Select(counts => new QueueObservation(counts)));
        reading.Rows.AddRange(observations.OfType<SystemRow>().Where(row => row is not SystemQueue));
        return reading;
    }

    /// <summary>A system that has not been read.</summary>
    public static SystemPicture Unread(string name, string kind = "")
    {
        var none = new Dictionary<string, int>();
        var view = new SystemView(name, kind, name, SystemFreshness.Connecting, null, [], [], true, none, none, 0);
        return new(view, Array.Empty<SystemRow>().ToLookup(_ => ""));
    }

    public static SystemPicture Poll(this SystemTracker tracker, Reading reading, string system = "") =>
        Unread(system).After(reading, tracker.Assess(reading));

    public static ReaderAssessment Assess(this SystemTracker tracker, ReaderObservation reader, DateTimeOffset at) =>
        tracker.Assess(ReadingOf(at, reader)).Readers[0];

    public static SystemLag RowOf(this SystemTracker tracker, ReaderObservation reader, DateTimeOffset at) =>
        RowProjection.RowOf(tracker.Assess(reader, at), "");

    /// <summary>An assessment with a given state, for the tests of rules.</summary>
    public static ReaderAssessment Assumed(string state, ReaderObservation reader) => new(reader, new(), state);
}
