// MSBuild compiles this file against .NET Standard 2.0, without implicit usings. See ../Notices.targets.
#nullable enable
using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.Build.Framework;

namespace Quorate.Packaging;

/// <summary>Writes the copyright notices and licenses of the NuGet packages from which a program has files.</summary>
public sealed class WriteNotices : Microsoft.Build.Utilities.Task
{
    private static readonly string Rule = new('=', 80);

    /// <summary>The distinct texts, each with the packages that refer to it. Many packages share one long text.</summary>
    private readonly Dictionary<string, List<string>> _texts = [];

    /// <summary>The published files that come from a package.</summary>
    public string[] Files { get; set; } = [];

    /// <summary>Standard license texts. The name of each file is an SPDX identifier.</summary>
    public string[] Licenses { get; set; } = [];

    [Required]
    public string ApacheLicense { get; set; } = "";

    /// <summary>Notices of works that a package embeds without naming them. The name of each file is a package id.</summary>
    public string[] Embedded { get; set; } = [];

    /// <summary>Notices of files that come from no package.</summary>
    public string[] Others { get; set; } = [];

    /// <summary>Removed from the names of runtime packs, so that one result applies to all platforms of a release.</summary>
    public string Platform { get; set; } = "";

    [Required]
    public string Destination { get; set; } = "";

    public override bool Execute()
    {
        try
        {
            File.WriteAllText(Destination, Compose());
            return true;
        }
        catch (InvalidDataException error)
        {
            Log.LogError(error.Message);
            return false;
        }
    }

    /// <exception cref="InvalidDataException">The license of a package is unknown.</exception>
    public string Compose()
    {
        var notices = new StringBuilder("This program of Quorate contains the following works of third parties.\n");
        notices.Append("The license texts follow the list, beginning with Quorate's own.\n");
        AddText("Quorate", ApacheLicense);
        var manifests = Files.Select(FindManifest).OfType<string>().Distinct();
        foreach (var manifest in manifests.OrderBy(Path.GetFileNameWithoutExtension, StringComparer.Ordinal))
        {
            notices.Append('\n').Append(Describe(manifest));
        }

        foreach (var file in Others)
        {
            AddText($"The console's files in {Path.GetFileName(Path.GetDirectoryName(file))}", file);
        }

        foreach (var text in _texts)
        {
            notices.Append($"\n{Rule}\n{string.Join("\n", text.Value)}\n{Rule}\n\n{text.Key}\n");
        }

        return notices.ToString();
    }

    /// <returns>Null for a runtime pack that was installed with the SDK, because such a pack has no manifest.</returns>
    private static string? FindManifest(string file)
    {
        for (var folder = new FileInfo(file).Directory; folder?.Parent?.Parent is not null; folder = folder.Parent)
        {
            // NuGet extracts a package to ID/VERSION.
            var manifest = Path.Combine(folder.FullName, $"{folder.Parent.Name}.nuspec");
            if (File.Exists(manifest))
            {
                return manifest;
            }
        }

        return null;
    }

    private static string? Find(string[] files, string name) =>
        files.FirstOrDefault(file => Path.GetFileNameWithoutExtension(file) == name);

    private static bool IsNotice(string file) =>
        Regex.IsMatch(Path.GetFileName(file), "^(licen[cs]e|notice|third-?party-?notices|copying)", RegexOptions.IgnoreCase);

    /// <summary>Returns the package's entry in the list, and collects its texts.</summary>
    private string Describe(string manifest)
    {
        var metadata = XDocument.Load(manifest).Root!.Elements().First().Elements().ToList();
        var id = Value("id")!;
        var name = $"{WithoutPlatform(id)} {Value("version")}";
        var folder = Path.GetDirectoryName(manifest)!;
        var texts = Directory.GetFiles(folder).Where(IsNotice).OrderBy(file => file, StringComparer.Ordinal).ToList();
        var license = Element("license");
        var licenseName = "see the text below";
        if (license?.Attribute("type")?.Value == "expression")
        {
            licenseName = license.Value;
            texts.Insert(0, StandardText(name, license.Value));
        }
        else if (license is not null)
        {
            texts.Insert(0, Path.Combine(folder, license.Value));
        }

        if (texts.Count == 0)
        {
            throw new InvalidDataException($"The package {name} has neither a license expression nor a license file.");
        }

        texts.AddRange(Embedded.Where(file => Path.GetFileNameWithoutExtension(file) == id));
        foreach (var file in texts)
        {
            AddText(name, file);
        }

        var entry = new StringBuilder($"{name}\n  License: {licenseName}\n");
        foreach (var field in new[] { "Copyright", "Authors", "ProjectUrl" }.Where(field => Value(field) is not null))
        {
            entry.Append($"  {field}: {Value(field)}\n");
        }

        return entry.ToString();

        XElement? Element(string field) =>
            metadata.Find(element => element.Name.LocalName.Equals(field, StringComparison.OrdinalIgnoreCase));

        string? Value(string field) => Element(field)?.Value;
    }

    private string WithoutPlatform(string id) => Regex.Replace(id, $@"\.{Regex.Escape(Platform)}$", "");

    private string StandardText(string package, string expression)
    {
        if (expression == "Apache-2.0")
        {
            return ApacheLicense;
        }

        return Find(Licenses, expression) ?? throw new InvalidDataException(
            $"The package {package} has the license '{expression}'. Add deploy/notices/licenses/{expression}.txt.");
    }

    private void AddText(string owner, string file)
    {
        var text = string.Join("\n", File.ReadAllLines(file)).Trim('\n');
        if (!_texts.TryGetValue(text, out var owners))
        {
            owners = [];
            _texts[text] = owners;
        }

        if (!owners.Contains(owner))
        {
            owners.Add(owner);
        }
    }
}
