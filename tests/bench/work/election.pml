/* The election of Raft on three nodes: a yardstick for the transitions per second of a model checker.
 * As in crashq, a transition is a whole step of a node, and each direction of a connection keeps its order.
 * A message for a full connection is lost. No term may have two leaders. */
#define NODES 3
#define TERMS 3
#define LINK(from, to) link[(from) * NODES + (to)]

mtype = { ASK, VOTE, LEAD };
chan link[NODES * NODES] = [2] of { mtype, byte };
byte leader[TERMS + 1]; /* 1 + the node; 0: none */

inline send(to, message) {
    if
    :: nfull(LINK(_pid, to)) -> LINK(_pid, to) ! message, term
    :: full(LINK(_pid, to))
    fi
}

inline broadcast(news) {
    send((_pid + 1) % NODES, news);
    send((_pid + 2) % NODES, news)
}

inline receive(peer) {
    LINK(peer, _pid) ? kind, theirs;
    if
    :: theirs > term -> term = theirs; voted = false; stands = false
    :: else
    fi;
    if
    :: theirs == term && kind == ASK && !voted -> voted = true; send(peer, VOTE)
    :: theirs == term && kind == VOTE && stands ->
        assert(leader[term] == 0);
        leader[term] = _pid + 1;
        stands = false;
        broadcast(LEAD)
    :: theirs == term && kind == LEAD -> stands = false
    :: else
    fi;
    kind = 0;
    theirs = 0
}

active [NODES] proctype node() {
    byte term, theirs;
    mtype kind;
    bool voted, stands;
end:
    do
    :: d_step { term < TERMS -> term++; voted = true; stands = true; broadcast(ASK) }
    :: d_step { receive((_pid + 1) % NODES) }
    :: d_step { receive((_pid + 2) % NODES) }
    od
}
