package import Primitives

extension Inventory {
    /// Sets the log's clock back, for a new cluster that begins with this state. Rows keep their
    /// times. Ended holds are forgotten, because they must stay in the order in which they ended.
    ///
    /// Use this only on shards that are saved and reloaded before they answer any request. Members
    /// may use different times, provided that the next entry's stamp is later than all of them.
    package mutating func setClockBack(to time: WallTime) {
        system.clock = min(system.clock, time)
        for index in eventShards.indices {
            eventShards[index].clock = min(eventShards[index].clock, time)
            eventShards[index].forgetHolds(endedBy: WallTime(.max), atMost: .max)
            eventShards[index].countPausesAsEarly()
        }
    }
}
