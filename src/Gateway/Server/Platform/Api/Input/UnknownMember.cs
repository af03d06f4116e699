using System.Runtime.InteropServices;

namespace Quorate.Gateway.Api.Input;

/// <summary>How much the value of an unknown member can ask for, from the least to the most.</summary>
internal enum InputValue
{
    Null,
    False,

    /// <summary>0, "", {} or []. It asks for no TTL, delay or session, but it is a valid condition.</summary>
    Zero,
    Other,
}

/// <summary>An object of a request body that has unknown members.</summary>
/// <param name="Variant">Null if the schema has no variants, or none matches.</param>
/// <param name="Given">The known members that are not null, as a bit mask over the schema's names.</param>
internal sealed record InputObject(ObjectVariant? Variant, ulong Given)
{
    /// <summary>The kinds of returned objects that this object is a copy of.</summary>
    public ReturnedShape[] Shapes { get; set; } = [];

    /// <summary>Whether it would store null as its <c>value</c> or <c>body</c>.</summary>
    public bool StoresNull { get; set; }
}

/// <summary>A member of a request body that no reader will use.</summary>
/// <param name="Parent">The path of its object, such as <c>grants[0].</c>; empty at the top level.</param>
internal readonly record struct UnknownMember(string Parent, string Name, InputValue Value, ObjectSchema Schema, InputObject Object)
{
    public bool WasReturned => Name is var name && Array.Exists(Object.Shapes, shape => shape.Names.Contains(name));

    /// <summary>A list shows a large value as null. Writing that item back would erase the value.</summary>
    public bool MarksOmittedContent => Name == "truncated" && Value == InputValue.Other && Object.StoresNull;

    public static InputValue ValueOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null => InputValue.Null,
        JsonValueKind.False => InputValue.False,
        JsonValueKind.Object when value.GetPropertyCount() == 0 => InputValue.Zero,
        JsonValueKind.Array when value.GetArrayLength() == 0 => InputValue.Zero,
        _ => JsonMarshal.GetRawUtf8Value(value) is [(byte)'0'] or [(byte)'"', (byte)'"'] ? InputValue.Zero : InputValue.Other,
    };
}
