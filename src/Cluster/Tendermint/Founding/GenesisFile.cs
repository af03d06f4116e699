using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Founding;

/// <summary>The JSON form of a <see cref="Genesis"/>.</summary>
internal static class GenesisFile
{
    private const int Version = 1;

    public static Genesis Read(string json)
    {
        var file = JsonFields.Parse(json);
        if (file.Has("proof"))
        {
            throw new FormatException("The file is a receipt, not a genesis file.");
        }

        if (file.Integer("version", Version) != Version)
        {
            throw file.Error("version", $"must be {Version}. A later version needs a newer release of Quorate");
        }

        file.Only("version", "name", "hash", "createdAtMs", "format", "quotaBytes", "leaseSlackMs", "stake", "members", "policies", "backup");
        var stake = file.Object("stake")?.Only("evidenceMs", "unbondingMs") is { } periods
            ? new StakePeriods(periods.Integer("evidenceMs", StakePeriods.DefaultEvidenceMs), periods.Integer("unbondingMs", StakePeriods.DefaultUnbondingMs))
            : null;
        var genesis = new Genesis(
            file.String("name"), file.Integer("createdAtMs"), file.Objects("members", member => ReadMember(member, stake is not null)),
            file.Objects("policies", ReadPolicy), file.Integer("quotaBytes", Genesis.DefaultQuotaBytes),
            int.CreateSaturating(file.Integer("format", Genesis.FirstFormat)), file.Integer("leaseSlackMs", Genesis.DefaultLeaseSlackMs), stake,
            file.Object("backup") is { } backup ? ReadBackup(backup.Only("sha256", "bytes")) : null);

        // A peer id has no checksum, so only this field reveals a corrupt copy.
        return !file.Has("hash") || file.String("hash").Equals(genesis.Hash.ToString(), StringComparison.OrdinalIgnoreCase) ? genesis : throw file.Error(
            "hash", "does not match the content. Copy the file again. To found a different cluster from an edited file, delete this field");
    }

    public static string Write(Genesis genesis)
    {
        var bytes = new ByteWriter();
        using (var json = new Utf8JsonWriter(bytes, new() { Indented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            json.WriteStartObject();
            json.WriteNumber("version", Version);
            json.WriteString("name", genesis.Name);
            json.WriteString("hash", genesis.Hash.ToString());
            json.WriteNumber("createdAtMs", genesis.State.CreatedAtMs);
            json.WriteNumber("format", genesis.Format);
            json.WriteNumber("quotaBytes", genesis.QuotaBytes);
            json.WriteNumber("leaseSlackMs", genesis.State.SlackMs);
            if (genesis.Stake is { } stake)
            {
                json.WriteStartObject("stake");
                json.WriteNumber("evidenceMs", stake.EvidenceMs);
                json.WriteNumber("unbondingMs", stake.UnbondingMs);
                json.WriteEndObject();
            }

            if (genesis.Backup is { } backup)
            {
                json.WriteStartObject("backup");
                json.WriteString("sha256", backup.Sha256.ToString());
                json.WriteNumber("bytes", backup.Bytes);
                json.WriteEndObject();
            }

            WriteObjects(json, "members", genesis.Members, member =>
            {
                json.WriteString("name", member.Name);
                json.WriteString("organization", member.Organization);
                json.WriteString("key", member.Key);
                if (genesis.Stake is null)
                {
                    json.WriteNumber("weight", member.Weight);
                }
                else
                {
                    json.WriteNumber("stake", member.Stake);
                    json.WriteNumber("credit", member.Credit);
                }

                WriteStrings(json, "gatewayKeys", member.GatewayKeys);
            });
            WriteObjects(json, "policies", genesis.State.Policies, policy =>
            {
                json.WriteString("area", policy.Area);
                json.WriteString("prefix", policy.Prefix);
                WriteStrings(json, "members", policy.Members);
                json.WriteNumber("required", policy.Required);
            });
            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(bytes.WrittenSpan) + "\n";
    }

    private static GenesisMember ReadMember(JsonFields member, bool hasStake)
    {
        if (member.Only("name", "organization", "key", "weight", "stake", "credit", "gatewayKeys").Has("weight") && hasStake)
        {
            throw member.Error("weight", Genesis.WeightFollowsStake);
        }

        return new(member.String("name"), member.String("organization"), member.String("key"), member.Integer("weight", 1))
        {
            GatewayKeys = member.Strings("gatewayKeys"),
            Stake = member.Integer("stake", hasStake ? null : 0),
            Credit = member.Integer("credit", 0),
        };
    }

    private static GenesisBackup ReadBackup(JsonFields backup) => backup.String("sha256") is { Length: 2 * Hash.Length } hex && hex.All(char.IsAsciiHexDigit)
        ? new(Hash.Parse(hex), backup.Integer("bytes"))
        : throw backup.Error("sha256", "must be 64 hexadecimal digits");

    private static MemberPolicy ReadPolicy(JsonFields policy)
    {
        policy.Only("area", "prefix", "members", "required");
        return new(policy.String("area"), policy.String("prefix"), policy.Strings("members"), int.CreateSaturating(policy.Integer("required", 1)));
    }

    private static void WriteObjects<T>(Utf8JsonWriter json, string name, IEnumerable<T> items, Action<T> writeFields)
    {
        json.WriteStartArray(name);
        foreach (var item in items)
        {
            json.WriteStartObject();
            writeFields(item);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static void WriteStrings(Utf8JsonWriter json, string name, IEnumerable<string> items)
    {
        json.WriteStartArray(name);
        foreach (var item in items)
        {
            json.WriteStringValue(item);
        }

        json.WriteEndArray();
    }
}
