using System.Buffers.Text;
using Google.Protobuf.Reflection;
using FieldPresence = Google.Protobuf.Reflection.FeatureSet.Types.FieldPresence;
using Label = Google.Protobuf.Reflection.FieldDescriptorProto.Types.Label;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Reads the messages and enums of one file from its descriptor. Google.Protobuf parses the descriptor and limits its depth.</summary>
internal sealed class ProtoDescriptors(FileDescriptorProto descriptor, ProtoTypes types)
{
    /// <summary>Registries return a descriptor in base64. The text of a .proto file has punctuation, so it is never valid base64.</summary>
    public static bool IsDescriptor(string source) => Base64.IsValid(source);

    public static FileDescriptorProto Decode(string source) => FileDescriptorProto.Parser.ParseFrom(Convert.FromBase64String(source));

    public ProtoFile Parse()
    {
        var file = new ProtoFile { Name = descriptor.Package };
        file.PublicImports.AddRange(descriptor.PublicDependency.Select(index => descriptor.Dependency[index]));
        AddTypes(file, descriptor.MessageType, descriptor.EnumType);
        return file;
    }

    private void AddTypes(ProtoType owner, IEnumerable<DescriptorProto> messages, IEnumerable<EnumDescriptorProto> enums)
    {
        foreach (var declared in enums)
        {
            var symbols = declared.Value.DistinctBy(symbol => symbol.Number).ToDictionary(symbol => symbol.Number, symbol => symbol.Name);
            var type = types.Define(owner, declared.Name);
            type.Symbols = symbols;
            foreach (var symbol in declared.Value)
            {
                type.Numbers[symbol.Name] = symbol.Number;
            }
        }

        foreach (var declared in messages)
        {
            var message = types.Define(owner, declared.Name);
            message.IsMapEntry = declared.Options?.MapEntry == true;
            foreach (var field in declared.Field)
            {
                message.Fields[field.Number] = FieldOf(field, declared);
            }

            owner.Nested.Add(message);
            AddTypes(message, declared.NestedType, declared.EnumType);
        }
    }

    private bool IsDelimited(FieldDescriptorProto field)
    {
        var features = field.Options?.Features?.HasMessageEncoding == true ? field.Options.Features : descriptor.Options?.Features;
        return features?.MessageEncoding == FeatureSet.Types.MessageEncoding.Delimited;
    }

    private ProtoField FieldOf(FieldDescriptorProto field, DescriptorProto message)
    {
        var features = field.Options?.Features?.HasFieldPresence == true ? field.Options.Features : descriptor.Options?.Features;
        var isImplicit = descriptor.Syntax == "proto3" || features?.FieldPresence == FieldPresence.Implicit;
        var typeName = field.TypeName.Length > 0 ? field.TypeName : field.Type.ToString().ToLowerInvariant();
        return new(field.Name, typeName)
        {
            IsRepeated = field.Label == Label.Repeated,
            IsRequired = field.Label == Label.Required || features?.FieldPresence == FieldPresence.LegacyRequired,
            IsGroup = field.Type == FieldDescriptorProto.Types.Type.Group
                || (IsDelimited(field) && message.Options?.MapEntry != true),
            IsPacked = field.Options?.HasPacked == true ? field.Options.Packed : descriptor.Syntax is "proto3" or "editions",
            HasDefault = isImplicit && !field.HasOneofIndex && !field.Proto3Optional,
            Oneof = field.HasOneofIndex ? message.OneofDecl[field.OneofIndex].Name : null,
        };
    }
}
