using System.Text;
using System.Text.Json;

namespace Quorate.Client;

/// <summary>Converts what a handler returned or threw to what a step can store.</summary>
internal static class TaskOutcomes
{
    private const int LongestError = 1000;

    /// <summary>The serializer writes these members for a <see cref="Task"/> or a <see cref="ValueTask"/>.</summary>
    private static readonly string[] TaskMembers =
        ["IsCompleted", "IsCompletedSuccessfully", "IsFaulted", "IsCanceled"];

    /// <exception cref="QuorateException">The output cannot be stored.</exception>
    public static JsonElement? OutputOf(JsonElement? returned)
    {
        if (returned is not { } output)
        {
            return null;
        }

        SentValues.Require(output, "output");
        try
        {
            RejectTasks(output, "output");
        }
        catch (InvalidOperationException)
        {
            throw SentValues.Invalid("output", "a value with a lone surrogate in a member's name");
        }

        return output.Clone();
    }

    /// <summary>The exception's message, followed by its causes.</summary>
    public static string Describe(Exception error, bool namesType = false)
    {
        var text = new StringBuilder(string.IsNullOrWhiteSpace(error.Message) ? error.GetType().Name : error.Message);
        if (namesType && !string.IsNullOrWhiteSpace(error.Message))
        {
            text.Insert(0, $"{error.GetType().Name}: ");
        }

        AppendCauses(text, error);
        text.Length = Math.Min(text.Length, LongestError);

        // The round trip replaces lone surrogates. The cut can create one.
        return Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text.ToString()));
    }

    private static void AppendCauses(StringBuilder text, Exception error)
    {
        IEnumerable<Exception?>? group = (error as AggregateException)?.InnerExceptions;
        foreach (var cause in group ?? [error.InnerException])
        {
            if (cause is not null && text.Length < LongestError)
            {
                text.Append("; caused by ").Append(cause.GetType().Name).Append(": ").Append(cause.Message);
                AppendCauses(text, cause);
            }
        }
    }

    private static void RejectTasks(JsonElement value, string path)
    {
        if (value.ValueKind == JsonValueKind.Array)
        {
            var index = 0;
            foreach (var item in value.EnumerateArray())
            {
                RejectTasks(item, $"{path}[{index}]");
                index++;
            }
        }
        else if (value.ValueKind == JsonValueKind.Object)
        {
            if (value.EnumerateObject().Count(IsTaskMember) == TaskMembers.Length)
            {
                throw SentValues.Invalid(path, "a Task that was not awaited");
            }

            foreach (var member in value.EnumerateObject())
            {
                RejectTasks(member.Value, $"{path}.{member.Name}");
            }
        }
    }

    private static bool IsTaskMember(JsonProperty member) =>
        TaskMembers.Contains(member.Name.Replace("_", "", StringComparison.Ordinal), StringComparer.OrdinalIgnoreCase);
}
