# Known defects in NATS 2.15.3, by root cause. This file is built in as `--known nats-2.15.3`.
# scenarios/real-bugs/README.md describes each defect, and links to a scenario that reproduces it.

# Limits remove a message without writing a delete marker, so recovery finds it again.
eviction-not-recorded:
  - {symptom: returned, servers: single, message: 'evicted .*(kill|power-off)$'}
  - {symptom: lost, servers: single, message: 'crowded-out .*(kill|power-off)$'}
  - {symptom: returned, servers: cluster, message: 'evicted .*(kill|power-off)'}
  - {symptom: lost, servers: cluster, message: 'crowded-out .*(kill|power-off)'}

# Removing a file's last message writes no marker, although the file may be kept and its unlink is not synced.
emptied-file-survives:
  - {symptom: returned, servers: single, message: '(deleted|purged|trimmed) file-emptied .*(kill|power-off)$'}
  - {symptom: returned, servers: single, message: 'erased file-emptied .*power-off$'}

# An emptied file is removed along with its markers for sequences before the stream's first message.
marker-dropped:
  - {symptom: returned, servers: single, message: 'marker-dropped .*(kill|power-off)$'}

# A purge that ends just before a deleted message leaves the last file's first sequence stale.
purge-to-gap:
  - {symptom: lost, stream: 'purge-to-gap( read| trim| new-limits)*$'}
  - {symptom: state-machine, stream: 'purge-to-gap( read| trim| new-limits)*$', seen: '^purge .* removed \d+'}
  - symptom: returned
    message: '(purged|trimmed)( file-emptied| marker-dropped| trim| purge-to-gap)*( stop| kill| power-off)?$'
    stream: 'purge-to-gap( read| trim| new-limits)*( stop| kill| power-off)?$'
  - {symptom: returned, message: 'purge-to-gap( purged| file-emptied| marker-dropped| trim| new-limits| read| stop)*$'}
  - {symptom: lost, stream: purge-to-gap, seen: '^purge .* removed \d+'}

# A crash between meta.inf and meta.sum is not repaired when the client creates the stream again.
checksum-file-missing:
  - {symptom: serves, stream: create-retry, seen: stream not found, log: Missing stream checksum file}
  - {symptom: delivered, stream: create-queue .*create-retry, log: Missing consumer checksum}

# An update replaces meta.inf and then meta.sum. After a crash between the two, recovery skips the existing stream.
checksum-file-stale:
  - {symptom: serves, stream: '(new-limits|scale-up|scale-down) .*(kill|power-off)', seen: stream not found, log: checksums do not match}

# After a scale-up, every server waits for a leader that has the rest of the first snapshot.
scale-up-stalls:
  - {symptom: serves, servers: cluster, stream: 'scale-up .*(kill|power-off)', log: 'catchup aborted, no leader'}

# A purge with `keep` is skipped when the log is replayed.
trim-replayed:
  - {symptom: returned, servers: cluster, message: 'trimmed .*(kill|power-off)'}

# New limits are not ordered with the stream's log.
limit-overtakes-log:
  - {symptom: lost, servers: cluster, message: new-limits, seen: ^at position}

# A replica does not refetch the messages in a corrupt file.
corruption-leaves-hole:
  - {symptom: lost, servers: cluster, message: corrupt, seen: ^at position}
  - {symptom: lost, servers: cluster, stream: '^((stop|kill|power-off) )*corrupt', seen: ^at position} # the scenario's queues
  - {symptom: lost, servers: cluster, message: corrupt, log: malformed or corrupt message in} # that replica became the leader
