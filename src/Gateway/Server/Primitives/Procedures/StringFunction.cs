using Jint;
using Jint.Native;
using Jint.Native.Object;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>The global <c>String</c>, which converts with <see cref="BuiltInGuards.TextOf"/>. <see cref="Intrinsics.Harden"/> adds its members.</summary>
internal sealed class StringFunction(Engine engine, BuiltInGuards guards) : Constructor(engine, "String")
{
    private readonly JsValue _original = engine.GetValue("String");
    private readonly JsValue _construct = engine.GetValue("Reflect").Get("construct");

    public override ObjectInstance Construct(JsValue[] arguments, JsValue newTarget) => (ObjectInstance)Engine.Call(
        _construct, Undefined, [_original, new JsArray(Engine, [arguments is [] ? JsString.Empty : new JsString(guards.TextOf(arguments[0]))]), newTarget]);

    protected override JsValue Call(JsValue thisObject, JsValue[] arguments) =>
        arguments is [] or [JsSymbol, ..] ? Engine.Call(_original, thisObject, arguments) : arguments[0] as JsString ?? (JsValue)guards.TextOf(arguments[0]);
}
