using Quorate.Cli;

// The server runs with the runtime's defaults. Every other command is set up for a short life.
return args is [SetupCommands.KafkaWorkerVerb] ? SetupCommands.RunKafkaWorker()
    : CommandName.In(args) == "dev" ? CommandTree.Run(args) : ClientStartup.Run(args);
