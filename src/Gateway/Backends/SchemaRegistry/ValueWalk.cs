using System.Text.Json;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>
/// An encoder's place in a JSON value. It names the field of an error, and limits the depth and the work.
/// </summary>
/// <param name="budget">
/// The limit of <see cref="Cost"/>. Defaults and the branches of unions can multiply the work.
/// </param>
internal sealed class ValueWalk(int budget)
{
    /// <summary>As for decoding, plus the objects that name the branches of unions.</summary>
    private const int MaxDepth = BoundedJson.MaxDepth + 16;

    private readonly List<string> _path = [];

    public int Cost { get; private set; }

    public int Depth => _path.Count;

    /// <summary>
    /// The current field, such as <c>.lines[2].sku</c>. After an exception, it is the field that caused it.
    /// </summary>
    public string Path => string.Concat(_path);

    /// <summary>Once a limit is reached, no other branch of a union may be tried.</summary>
    public bool IsExhausted { get; private set; }

    /// <summary>
    /// Every loop and every recursion of an encoder must call this, directly or through <see cref="Enter"/>.
    /// </summary>
    public void Step(int cost = 1)
    {
        Cost = (int)Math.Min((long)Cost + cost, int.MaxValue);
        IsExhausted |= Cost > budget || Depth > MaxDepth;
        if (Cost > budget)
        {
            throw new InvalidDataException($"exceeds the limit of {budget} bytes and steps for encoding it");
        }

        if (Depth > MaxDepth)
        {
            throw new InvalidDataException($"is nested more than {MaxDepth} levels deep");
        }
    }

    /// <param name="segment">Such as <c>.name</c> or <c>[2]</c>.</param>
    public void Enter(string segment)
    {
        _path.Add(segment);
        Step();
    }

    public void Leave() => ReturnTo(Depth - 1);

    public void ReturnTo(int depth) => _path.RemoveRange(depth, Depth - depth);

    /// <summary>Enters each member of an object in turn.</summary>
    public IEnumerable<JsonProperty> Members(JsonElement value)
    {
        JsonScalars.Require(value, JsonValueKind.Object, "an object");
        var seen = new HashSet<string>();
        foreach (var member in value.EnumerateObject())
        {
            Enter($".{member.Name}");
            if (!seen.Add(member.Name))
            {
                throw new InvalidDataException("is given twice");
            }

            yield return member;
            Leave();
        }
    }

    /// <summary>Enters each item of an array in turn.</summary>
    public IEnumerable<JsonElement> Items(JsonElement value)
    {
        JsonScalars.Require(value, JsonValueKind.Array, "an array");
        foreach (var (index, item) in value.EnumerateArray().Index())
        {
            Enter($"[{index}]");
            yield return item;
            Leave();
        }
    }
}
