namespace Quorate.Server.Platform.Http;

/// <summary>Endpoint metadata that inspects a JSON body before the endpoint reads it. It shares the one parse of <see cref="JsonBodies"/>.</summary>
internal interface IJsonBodyCheck
{
    /// <summary>Whether a body with only this member passes whatever its value is. Such a body is not parsed.</summary>
    bool AcceptsOnlyMember(ReadOnlySpan<byte> name);

    /// <summary>Whether the body is an object of scalar members that are known and distinct. Such a body is not parsed into a document.</summary>
    bool AcceptsFlatObject(ReadOnlySpan<byte> json);

    /// <exception cref="InvalidArgumentException">The body is rejected.</exception>
    void Check(HttpContext context, JsonElement body);
}
