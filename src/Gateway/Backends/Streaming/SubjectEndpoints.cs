using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Gateway.Backends.SchemaRegistry;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Streaming;

/// <summary>The subjects of a Kafka topic in its system's Schema Registry. They are read-only.</summary>
internal static class SubjectEndpoints
{
    private static readonly ParameterDoc VersionDoc = new("version", ParameterLocation.Query, "Default: the latest.")
    {
        Type = JsonSchemaType.Integer,
        Minimum = 1,
    };

    private static readonly ParameterDoc MessageDoc = new(
        "message", ParameterLocation.Query, "The Protobuf message of the example. Default: the first.");

    public static void Map(IEndpointRouteBuilder routes)
    {
        var subjects = routes.MapGroup(Routes.Systems + "/{name}/topics/{topic}/subjects").WithTags("Systems")
            .NeedsObject("topic").WithMetadata(new ActsOnRead());
        subjects.MapOperation(HttpMethods.Get, "", ListTopicSubjects, SystemProblems.OfReads);
        subjects.MapOperation(HttpMethods.Get, "/{subject}", GetTopicSubject, SystemProblems.OfReads)
            .WithMetadata(VersionDoc, MessageDoc);
    }

    /// <summary>Lists the subjects that are named after a topic or its records, with their versions.</summary>
    private static async Task<Ok<TopicSubjects>> ListTopicSubjects(
        SegmentName name, SegmentName topic, SystemSet systems)
    {
        if (systems.Require(name.Value).Attached.Find<RegistrySubjects>() is not { } registry)
        {
            return TypedResults.Ok(new TopicSubjects(HasRegistry: false, [], 0));
        }

        var ofTopic = await registry.ListAsync(topic.Value);
        if (ofTopic.Subjects.Any(subject => subject.Name != $"{topic.Value}-key"))
        {
            return TypedResults.Ok(ofTopic);
        }

        var sample = await SampleAsync(name, topic, systems);
        var ofRecords = await registry.FindAllAsync(sample.RecordNames);
        return TypedResults.Ok(ofRecords with
        {
            Subjects = [.. ofRecords.Subjects, .. ofTopic.Subjects],
            Warning = sample.Failure,
        });
    }

    /// <summary>Returns a version of one of a topic's subjects, with an example of its data.</summary>
    private static async Task<Ok<SubjectVersion>> GetTopicSubject(
        SegmentName name, SegmentName topic, SegmentName subject, SystemSet systems, HttpContext context)
    {
        var version = QueryFilters.Number(context, VersionDoc.Name);
        if (version is < 1 or > int.MaxValue)
        {
            throw new InvalidArgumentException(VersionDoc.Name, $"'{VersionDoc.Name}' must be a version, from 1.");
        }

        // The permission for a topic must not reveal the subjects of other topics.
        var registry = systems.Require(name.Value).Attached.Find<RegistrySubjects>() ?? throw NotFound();
        if (!RegistryClient.IsOfTopic(subject.Value, topic.Value))
        {
            var sample = await SampleAsync(name, topic, systems);
            if (!sample.RecordNames.Contains(subject.Value))
            {
                throw NotFound(sample.Failure);
            }
        }

        var found = await registry.FindAsync(subject.Value, (int?)version) ?? throw NotFound();
        found = await registry.DescribeAsync(found, QueryFilters.Text(context, MessageDoc.Name));
        if (found.Messages.Count <= 1)
        {
            return TypedResults.Ok(found);
        }

        var message = RegistrySubjects.MessageOf(subject.Value, found.Messages);
        if (message is null)
        {
            var used = await SampleAsync(name, topic, systems);
            message = used.Of(keys: subject.Value == $"{topic.Value}-key").FirstOrDefault(found.Messages.Contains);
        }

        return TypedResults.Ok(found with { NewestMessage = message });
    }

    /// <summary>Every system with a registry has these lookups.</summary>
    private static Task<TopicMessages> SampleAsync(SegmentName name, SegmentName topic, SystemSet systems) =>
        systems.Require(name.Value).Attached.Find<TopicLookups>()!.MessagesAsync(topic.Value, isStrict: true);

    /// <param name="sampleFailure">Why the topic's newest records could not be read.</param>
    private static RefusedRequestException NotFound(string? sampleFailure = null)
    {
        var detail = "The topic has no such subject or version in a Schema Registry.";
        if (sampleFailure is not null)
        {
            detail = $"The subject is not named after the topic. {sampleFailure}";
        }

        return new(new ProblemResult(ApiProblems.NotFound, detail));
    }
}
