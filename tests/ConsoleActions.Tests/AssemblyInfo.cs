// Each class has its own gateway, and mostly waits for it. More clusters than this would delay each other on two cores.
[assembly: CollectionBehavior(MaxParallelThreads = 3)]
