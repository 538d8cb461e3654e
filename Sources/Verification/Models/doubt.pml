// A model of Raft's elections among nodes whose logs can tear, for the model checker Spin.
// `scripts/model` runs it. The names are those of `LogDoubt.swift` and `Raft+Election.swift`.
//
// Raft relies on a voter to reject a candidate that lacks an entry which the voter has
// acknowledged. A node whose log is torn may have lost such an entry, so it is in doubt, and
// `doubtAllowsVote` restricts its votes. Spin tries every order of the steps in `Node`, at the end
// of this file. In each state, it checks three properties from figure 3 of the Raft paper: election
// safety, log matching and leader completeness. Only an operator can end a node's wait, and that
// gives up leader completeness, but neither of the other two.
//
// The model leaves out changes of members, snapshots, tears that a start doesn't detect, and damage
// to the stored term or doubt. It says nothing about liveness.
// It has no timers, pre-votes or leader stickiness, because they only prevent steps that it allows.

// ---- Settings ----

// A search can switch off one of these rules, and must then find a counterexample.
mtype = {
    termSurvivesTear,             // A tear takes back neither the term nor the vote.
    startMovesToNextTerm,         // A node in doubt starts in a term after `doubt.term`.
    doubtSurvivesRestart,
    secondTearRaisesDoubtTerm,
    doubtGuardsVote,
    doubtGuardsCampaign,
    everyVoterMustClaim,          // The claims of all voters but one aren't enough.
    onlyLaterClaimsCount,         // A claim of `doubt.term` itself doesn't count.
    claimsCarrySyncedTerm,
    claimsCarryDoubtTerm,         // Claims must also be later than each other's `doubt.term`.
    formerLeaderIsRecent,         // It has led `doubt.term` or a later term.
    formerLeaderHasSteppedDown,
    formerLeaderHasNotRestarted,
    doubtEndsAfterCatchingUp,     // Hearing a leader isn't enough.
    waitEndsOnlyIfAccepted        // No timer ends the wait for silent members.
}

// Or a search can look for one of these, because a model in which nobody votes would be safe too.
mtype = {
    witnessVoteByAllVoters, witnessVoteByFormerLeader, witnessCampaign, witnessEndOfDoubt,
    witnessAcceptedLoss
}

#define holds(rule) (sought != rule)
#define witness(which, condition) assert(!(sought == which && (condition)))

#ifndef NODES
#define NODES 3
#endif
#define MAJORITY (NODES / 2 + 1)
#define TERMS_MAX 4

// The other settings come from the environment, because compiling takes longer than most searches.
hidden byte sought;      // The number of a rule or a witness, or 0 to check the protocol.
hidden byte finalTerm;   // Up to TERMS_MAX. This term has an election, but replicates nothing.
hidden byte entriesMax;  // In each log, up to 3.
hidden byte tearsMax;    // In all logs together.
hidden byte tornMax;     // The number of nodes that those tears may hit.
hidden byte disksLag;    // If this is 0, only a leader can have unsynced writes.
hidden byte hasOperator; // If this is 0, nobody accepts a loss.

inline readSettings() {
    c_code {
        sought = atoi(getenv("SOUGHT"));
        finalTerm = atoi(getenv("TERMS"));
        entriesMax = atoi(getenv("ENTRIES"));
        tearsMax = atoi(getenv("TEARS"));
        tornMax = atoi(getenv("TORN"));
        disksLag = atoi(getenv("LAG"));
        hasOperator = atoi(getenv("OPERATOR"));
    }
}

// ---- Logs ----

// A log is a decimal number whose digits are the terms of its entries. So 112 has two entries of
// term 1 and one of term 2, and 0 is empty. Entries need no content, because a term has one leader,
// which makes one entry for each index.
hidden short powerOfTen[5] = { 1, 10, 100, 1000, 10000 };
#define length(log) ((log > 0) + (log > 9) + (log > 99) + (log > 999))
#define prefix(log, size) (size < length(log) -> log / powerOfTen[length(log) - size] : log)
#define lastTerm(log) (log % 10)
#define termAt(log, index) (index <= length(log) -> lastTerm(prefix(log, index)) : 0)
#define startsWith(log, start) \
    (start == 0 || start == log || start == log / 10 || start == log / 100 || start == log / 1000)

// A `LogPosition`, as a number that compares in the same way: by term, and then by index.
#define last(log) (10 * lastTerm(log) + length(log))
#define NO_CLAIM 99

// ---- State ----

// There is no network. A message can be lost, repeated or delayed for any time, so the model keeps
// what has been sent, and lets the receiver act on it at any later step, or never.

typedef NodeState {
    unsigned log : 12;
    unsigned syncedLog : 12;
    unsigned term : 3;
    unsigned syncedTerm : 3;
    unsigned votes : 2;          // Above 0 for a candidate.
    unsigned truncatedLog : 12;  // The log before its latest truncation.
    unsigned ledTerm : 3;        // The last term that it has led since it started, or 0.
    unsigned doubtTerm : 3;      // `doubt.term`
    bool hasVoted;               // In `syncedTerm`. Voting again for the same node changes nothing.
    bool isLeader;
    bool isInDoubt;
    bool hasGivenUp;             // It no longer waits for silent members, until it restarts.
    bool wasTorn;
    // For each term, what the node has acknowledged to its leader. A tear doesn't take that back.
    byte matchIndex[TERMS_MAX];
    // For each term, the oldest `last` that the node has claimed in that term or a later one,
    // unless the claim's `doubt.term` was that late too.
    byte oldestClaim[TERMS_MAX + 1] = NO_CLAIM;
    // For each term, the oldest `last` of that term or a later one that it has sent with `hasLed`.
    byte oldestLeaderClaim[TERMS_MAX] = NO_CLAIM
}

NodeState node[NODES];
byte tears, tornNodes;
bool isLossAccepted;
short leaderLog[TERMS_MAX + 1];  // For each term. The leader may have sent any part of it.
byte commitIndex[TERMS_MAX + 1];

// These have a meaning only within a step, so they aren't part of the state.
hidden int peer, eachTerm, at, laterTerm, entries, position, doubters;

// Only the lines of a counterexample use the names. `sortNodes` moves them with their nodes.
hidden byte name[5] = { 'A', 'B', 'C', 'D', 'E' };

#define me node[self]
#define when(condition, action) if :: condition -> action :: else fi
#define lower(variable, value) when(value < variable, variable = value)

// The number of nodes for which `test(id, x...)` is true.
#if NODES == 3
#define count(test, x...) (test(0, x) + test(1, x) + test(2, x))
#else
#define count(test, x...) (test(0, x) + test(1, x) + test(2, x) + test(3, x) + test(4, x))
#endif

// ---- Claims and doubt ----

// Each node gossips its `LogClaim` after every step. Claims can arrive late and in any order, so a
// node in doubt may hold any claim that was ever sent, even before its tear. An older `last` allows
// more votes, so the model keeps only the oldest, and lets every node use it. That includes a node
// that has restarted, and one that hasn't adopted the claim's term.
#define claimedTerm(one) (holds(claimsCarrySyncedTerm) -> one.syncedTerm : one.term)
#define termAfterDoubt(one) (one.isInDoubt && holds(claimsCarryDoubtTerm) -> one.doubtTerm + 1 : 0)
#define hasLed(one) (one.ledTerm > 0 && one.ledTerm == lastTerm(one.log) \
    && (!one.isLeader || !holds(formerLeaderHasSteppedDown)))

inline gossip(sender) {
    position = last(sender.log);
    for (eachTerm : termAfterDoubt(sender) .. claimedTerm(sender)) {
        lower(sender.oldestClaim[eachTerm], position)
    }
    for (eachTerm : 0 .. sender.ledTerm) {
        when(hasLed(sender), lower(sender.oldestLeaderClaim[eachTerm], position))
    }
}

#define firstTermThatCounts (holds(onlyLaterClaimsCount) -> me.doubtTerm + 1 : me.doubtTerm)
#define mayBeNewer(id, from, end) (id != self && node[id].oldestClaim[from] > end)
#define allClaimFrom(from, end) (from >= firstTermThatCounts \
    && count(mayBeNewer, from, end) <= (holds(everyVoterMustClaim) -> 0 : 1))
#define isAtLeastAsNewAsAllVoters(end) \
    (allClaimFrom(1, end) || allClaimFrom(2, end) || allClaimFrom(3, end) || allClaimFrom(4, end))

#define firstRecentTerm (holds(formerLeaderIsRecent) -> me.doubtTerm : 0)
#define hasLedUpTo(id, end) (id != self && node[id].oldestLeaderClaim[firstRecentTerm] <= end)
#define isAtLeastAsNewAsFormerLeader(end) (count(hasLedUpTo, end) > 0)

// After giving up, the code still prefers the newest log that it hears, which can only prevent
// more.
#define doubtAllowsVote(end) (!me.isInDoubt || me.hasGivenUp \
    || isAtLeastAsNewAsAllVoters(end) || isAtLeastAsNewAsFormerLeader(end))

// ---- Properties ----

inline checkElectionSafety(wonTerm) {
    when(leaderLog[wonTerm] != 0, printf("  so term %d has two leaders\n", wonTerm); assert(false))
}

// If every log is a prefix of that of its last entry's leader, then two logs that share an entry
// share everything before it.
inline checkLogMatching() { assert(startsWith(leaderLog[lastTerm(me.log)], me.log)) }

inline checkLeaderCompleteness() {
    for (eachTerm : 1 .. finalTerm - 1) {
        entries = prefix(leaderLog[eachTerm], commitIndex[eachTerm]);
        for (laterTerm : eachTerm + 1 .. finalTerm) {
            if
            :: leaderLog[laterTerm] != 0 && !startsWith(leaderLog[laterTerm], entries) ->
                printf("  so the leader of term %d lacks a committed entry\n", laterTerm);
                assert(isLossAccepted);
                witness(witnessAcceptedLoss, true)
            :: else
            fi
        }
    }
}

// If a majority can tear, every copy of an entry can be destroyed. No rule can save such an entry,
// so it no longer counts as committed. If only a minority can tear, nothing is excused.
#define hasCopy(id, part) (startsWith(node[id].log, part) || startsWith(node[id].syncedLog, part))

inline excuseDestroyedEntries() {
    for (eachTerm : 1 .. finalTerm - 1) {
        entries = prefix(leaderLog[eachTerm], commitIndex[eachTerm]);
        do
        :: count(hasCopy, entries) == 0 -> commitIndex[eachTerm]--; entries = entries / 10
        :: else -> break
        od
    }
}

// ---- Parts of steps ----

inline becomeFollower() {
    when(me.isLeader, for (peer : 0 .. NODES - 1) { node[peer].matchIndex[me.term] = 0 });
    me.isLeader = false;
    me.votes = 0
}

inline follow(newTerm) { when(newTerm > me.term, becomeFollower(); me.term = newTerm) }

inline syncHardState() {
    when(me.term > me.syncedTerm, me.syncedTerm = me.term; me.hasVoted = false)
}

#define leads(id, thisTerm) (node[id].isLeader && node[id].term == thisTerm)
#define hasAcknowledged(id, index) (node[id].matchIndex[me.term] >= index)

// Syncs everything, and then acknowledges the log. A leader's own copy counts in the same way.
//
// The leader counts the acknowledgement at once. If it counted later, it would commit no more, so
// the properties would demand no more. Only `endDoubt` gains from a late count, and allows for it.
inline sync() {
    syncHardState();
    me.syncedLog = me.log;
    if
    :: lastTerm(me.log) == me.term && count(leads, me.term) > 0 ->
        for (at : commitIndex[me.term] + 1 .. length(me.log)) {
            when(at > me.matchIndex[me.term], me.matchIndex[me.term] = at);
            if
            :: termAt(me.log, at) == me.term && count(hasAcknowledged, at) >= MAJORITY ->
                commitIndex[me.term] = at;
                printf("  a majority has acknowledged entry %d in term %d\n", at, me.term)
            :: else
            fi
        }
    :: else
    fi
}

// A candidate wins with the vote that completes its majority. It could do nothing else while that
// vote was on its way, and as a leader it can be idle for just as long.
inline becomeLeader(winner, winnerName) {
    entries = 10 * winner.log + winner.term;
    printf("  %c wins, and its log is %d\n", winnerName, entries);
    checkElectionSafety(winner.term);
    leaderLog[winner.term] = entries;
    winner.votes = 0;
    when(winner.term < finalTerm,
        winner.isLeader = true; winner.ledTerm = winner.term; winner.log = entries)
}

// `Raft.start`, with what the disk has.
inline start() {
    becomeFollower();
    when(holds(formerLeaderHasNotRestarted), me.ledTerm = 0);
    me.hasGivenUp = false;
    me.term = me.syncedTerm;
    me.log = me.syncedLog;
    when(me.isInDoubt && me.term <= me.doubtTerm && holds(startMovesToNextTerm),
        me.term = me.doubtTerm + 1);
    printf("  it starts in term %d with log %d", me.term, me.log);
    when(me.isInDoubt, printf(", and doubt.term is %d", me.doubtTerm));
    printf("\n")
}

// ---- Steps ----

// In Promela, a step that begins with a condition can happen only while that is true.
#define onlyIf(condition) (condition)

// The request and the own vote wait for the disk. A campaign that crashes before then has had no
// effect. The code asks `mayCampaign` again at the win, which can only prevent more.
inline campaign() {
    onlyIf(!me.isLeader && me.term < finalTerm
        && (length(me.log) < entriesMax || me.term + 1 == finalTerm)
        && (doubtAllowsVote(last(me.log)) || !holds(doubtGuardsCampaign)));
    me.term++;
    syncHardState();
    me.hasVoted = true;
    me.votes = 1;
    printf("%c campaigns in term %d\n", name[self], me.term);
    witness(witnessCampaign, me.isInDoubt && commitIndex[me.doubtTerm] > 0)
}

#define lacksCommittedEntry (me.isInDoubt && length(me.log) < commitIndex[me.doubtTerm])

// A vote for a node that is no longer a candidate is left out, because nobody counts it.
inline vote(id) {
    onlyIf(node[id].votes > 0 && node[id].term >= me.term
        && !(me.hasVoted && me.syncedTerm == node[id].term)
        && last(node[id].log) >= last(me.log)
        && (doubtAllowsVote(last(node[id].log)) || !holds(doubtGuardsVote)));
    follow(node[id].term);
    syncHardState();
    me.hasVoted = true;
    printf("%c votes for %c in term %d\n", name[self], name[id], me.term);
    position = last(node[id].log);
    witness(witnessVoteByAllVoters, lacksCommittedEntry && !isAtLeastAsNewAsFormerLeader(position));
    witness(witnessVoteByFormerLeader, lacksCommittedEntry && !isAtLeastAsNewAsAllVoters(position));
    if
    :: node[id].votes + 1 == MAJORITY -> becomeLeader(node[id], name[id])
    :: else -> node[id].votes++
    fi
}

#define hasReached(id, someTerm) (node[id].syncedTerm >= someTerm)

inline hearOfTerm(newTerm) {
    onlyIf(newTerm > me.term && count(hasReached, newTerm) > 0);
    follow(newTerm);
    printf("%c hears of term %d\n", name[self], newTerm)
}

// A search with three torn logs of five ends in time only without proposals, and with tears that
// lose something after the first commit. That is enough to need `claimsCarryDoubtTerm`.
#define isNarrowSearch (NODES == 5 && tornMax >= MAJORITY)

inline propose() {
    onlyIf(me.isLeader && !isNarrowSearch && length(me.log) < entriesMax);
    me.log = 10 * me.log + me.term;
    leaderLog[me.term] = me.log;
    printf("%c proposes an entry, and its log is %d\n", name[self], me.log)
}

// Takes the leader's next entry after the last one that passes Raft's consistency check. A longer
// message does the same as several of these steps.
inline append(leaderTerm) {
    onlyIf(leaderTerm >= me.term && leaderTerm < finalTerm
        && !startsWith(me.log, leaderLog[leaderTerm]));
    follow(leaderTerm);
    becomeFollower();
    at = length(me.log);
    do
    :: termAt(me.log, at) != termAt(leaderLog[leaderTerm], at) -> at--
    :: else -> break
    od;
    when(at < length(me.log), me.truncatedLog = me.log; me.log = prefix(me.log, at));
    at++;
    me.log = 10 * me.log + termAt(leaderLog[leaderTerm], at);
    printf("%c appends for the leader of term %d, and its log is %d\n", name[self], me.term, me.log)
}

inline stepDown() {
    onlyIf(me.isLeader);
    becomeFollower();
    printf("%c steps down\n", name[self])
}

// The node has a read index from a leader that it follows, or has followed since its tear. A leader
// that counts late has a lower commit index, so the model takes the lowest that a read can return:
// that of the leader's first entry. The end of the doubt may reach the disk before the entries do.
//
// The two halves of `hasCaughtUp` share one switch, because either is enough. An entry of a later
// term follows everything that the node has lost. And once that entry is committed, a majority has
// acknowledged all of it again.
#define hasCaughtUp(leaderTerm) (commitIndex[leaderTerm] > 0 && lastTerm(me.log) >= leaderTerm)

inline endDoubt(leaderTerm) {
    onlyIf(me.isInDoubt && leaderLog[leaderTerm] != 0 && leaderTerm <= me.term
        && (leaderTerm > me.doubtTerm || leaderTerm == me.term && count(leads, leaderTerm) > 0)
        && (hasCaughtUp(leaderTerm) || !holds(doubtEndsAfterCatchingUp)));
    printf("%c ends its doubt under the leader of term %d\n", name[self], leaderTerm);
    witness(witnessEndOfDoubt, commitIndex[me.doubtTerm] > 0);
    me.isInDoubt = false;
    me.hasGivenUp = false;
    me.doubtTerm = 0
}

// `holdfast cluster accept-loss`, at one node.
inline giveUp() {
    onlyIf(me.isInDoubt && !me.hasGivenUp && (hasOperator || !holds(waitEndsOnlyIfAccepted)));
    printf("%c stops waiting for silent members\n", name[self]);
    me.hasGivenUp = true;
    isLossAccepted = hasOperator
}

#define isSynced (me.term == me.syncedTerm && me.log == me.syncedLog)

inline syncTerm() {
    onlyIf(me.term > me.syncedTerm);
    syncHardState();
    printf("%c syncs its term\n", name[self])
}

inline syncAll() {
    onlyIf(!isSynced);
    printf("%c syncs everything\n", name[self]);
    sync()
}

// A restart that loses no write is left out. It only takes away a role, `hasLed` and the collected
// claims, and nothing forces a node to use those.
inline restart() {
    onlyIf(!isSynced || me.isInDoubt && !holds(doubtSurvivesRestart));
    printf("%c restarts\n", name[self]);
    when(!holds(doubtSurvivesRestart), me.isInDoubt = false; me.doubtTerm = 0);
    start()
}

#define mayTear(one) (tears < tearsMax && (one.wasTorn || tornNodes < tornMax))

// A tear loses the last records, so the log returns to an earlier state. That is a prefix of the
// log, or of one that was truncated. Only the latest truncation can be undone here, but it takes
// four terms to truncate a log twice.
inline tear(earlierLog, kept) {
    onlyIf(mayTear(me) && me.syncedTerm < finalTerm && kept <= length(earlierLog)
        && lastTerm(earlierLog) <= me.syncedTerm
        && (!isNarrowSearch || commitIndex[1] > 0 && prefix(earlierLog, kept) != me.syncedLog));
    printf("%c crashes, and its log is torn\n", name[self]);
    tears++;
    when(!me.wasTorn, me.wasTorn = true; tornNodes++);
    me.syncedLog = prefix(earlierLog, kept);
    when(!holds(termSurvivesTear), me.syncedTerm = lastTerm(me.syncedLog); me.hasVoted = false);
    when(!me.isInDoubt || holds(secondTearRaisesDoubtTerm), me.doubtTerm = me.syncedTerm);
    me.isInDoubt = true;
    start()
}

// ---- Merging states that have the same future ----

#define mayDoubt(id, someTerm) (node[id].isInDoubt && node[id].doubtTerm <= someTerm \
    || mayTear(node[id]) && node[id].syncedTerm <= someTerm)

// Forgets what no step will read: acknowledgements of committed entries, claims for a `doubt.term`
// that no other node has or can still get, and truncations that no tear can undo.
inline forgetUnusedHistory() {
    for (eachTerm : 0 .. finalTerm - 1) {
        doubters = count(mayDoubt, eachTerm);
        for (peer : 0 .. NODES - 1) {
            if
            :: doubters == mayDoubt(peer, eachTerm) ->
                node[peer].oldestClaim[eachTerm + 1] = NO_CLAIM;
                node[peer].oldestLeaderClaim[eachTerm] = NO_CLAIM
            :: else
            fi;
            when(node[peer].matchIndex[eachTerm] <= commitIndex[eachTerm],
                node[peer].matchIndex[eachTerm] = 0)
        }
    }
    for (peer : 0 .. NODES - 1) { when(!mayTear(node[peer]), node[peer].truncatedLog = 0) }
}

// All nodes obey the same rules, and no variable names a node. So their order doesn't matter, and
// sorting them merges up to 120 states into one.
inline sortNodes() {
    c_code {
        for (int next = 1; next < NODES; next++) {
            struct NodeState moved = now.node[next];
            int movedName = name[next], place = next;
            for (; place > 0 && memcmp(&now.node[place - 1], &moved, sizeof moved) < 0; place--) {
                now.node[place] = now.node[place - 1];
                name[place] = name[place - 1];
            }
            now.node[place] = moved;
            name[place] = movedName;
        }
    }
}

// ---- The nodes ----

inline finishStep() {
    when(!disksLag && !me.isLeader, sync());
    for (peer : 0 .. NODES - 1) { gossip(node[peer]) }
    when(tornMax >= MAJORITY, excuseDestroyedEntries());
    checkLogMatching();
    checkLeaderCompleteness();
    when(!sought, forgetUnusedHistory());  // A missing rule may read more of the history.
    sortNodes()
}

#define STEP(action) :: d_step { action }

proctype Node(byte self) {
    do
    :: atomic {
        if
        STEP(campaign())
        STEP(vote(0)) STEP(vote(1)) STEP(vote(2))
#if NODES == 5
        STEP(vote(3)) STEP(vote(4))
#endif
        STEP(hearOfTerm(1)) STEP(hearOfTerm(2)) STEP(hearOfTerm(3)) STEP(hearOfTerm(4))
        STEP(propose())
        STEP(append(1)) STEP(append(2)) STEP(append(3))
        STEP(stepDown())
        STEP(endDoubt(1)) STEP(endDoubt(2)) STEP(endDoubt(3))
        STEP(giveUp())
        STEP(syncAll())
        STEP(syncTerm())
        STEP(restart())
        STEP(tear(me.syncedLog, 0)) STEP(tear(me.syncedLog, 1))
        STEP(tear(me.syncedLog, 2)) STEP(tear(me.syncedLog, 3))
        STEP(tear(me.truncatedLog, 1)) STEP(tear(me.truncatedLog, 2)) STEP(tear(me.truncatedLog, 3))
        fi;
        d_step { finishStep() }
    }
    od
}

init {
    byte id;
    atomic {
        readSettings();
        for (id : 0 .. NODES - 1) { run Node(id) }
    }
}
