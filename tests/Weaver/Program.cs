// Usage: Quorate.Weaver DIRECTORY ASSEMBLY...
// Adds probes to those of the named assemblies that are in the directory.
using Mono.Cecil;
using Quorate.Weaver;

using var resolver = new DefaultAssemblyResolver();
resolver.AddSearchDirectory(args[0]);
foreach (var path in args[1..].Select(name => Path.Combine(args[0], name + ".dll")).Where(File.Exists))
{
    var reading = new ReaderParameters { AssemblyResolver = resolver, InMemory = true, ReadSymbols = true };
    using var module = ModuleDefinition.ReadModule(path, reading);
    if (Probes.AreIn(module))
    {
        continue;
    }

    if (module.Assembly.Name.Name == CallSites.Console)
    {
        CallSites.AddTo(module);
    }
    else
    {
        Probes.AddTo(module);
    }

    // The build may have linked this file to the original instead of copying it.
    File.Delete(path);
    module.Write(path, new WriterParameters { WriteSymbols = true });
}
