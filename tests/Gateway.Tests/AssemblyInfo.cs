// Most tests wait more than they compute. More clusters than this at a time would delay each other's heartbeats on two cores.
// Tests that measure the whole process or use every core belong to the collection Processes.Alone.
[assembly: CollectionBehavior(MaxParallelThreads = 3)]
