/* Compares all members of two scenarios that affect a run, which excludes positions in the file. */
#ifndef CRASHQ_TESTS_SCENARIO_EQUAL_H
#define CRASHQ_TESTS_SCENARIO_EQUAL_H

#include "tests/sim/scenario/loaded.h"

static inline void assert_variates_equal(const struct variate *a, const struct variate *b)
{
    assert_int_equal(a->kind, b->kind);
    assert_int_equal(a->count, b->count);
    assert_int_equal(a->a, b->a);
    assert_int_equal(a->b, b->b);
    assert_int_equal(a->c_ppm, b->c_ppm);
    if (a->table)
        assert_memory_equal(a->table, b->table, a->count * sizeof a->table[0]);
}

static inline void assert_selectors_equal(const struct scenario_selector *a, const struct scenario_selector *b)
{
    assert_int_equal(a->kind, b->kind);
    assert_int_equal(a->nodes, b->nodes);
    assert_int_equal(a->queue, b->queue);
    assert_int_equal(a->count, b->count);
    assert_int_equal(a->client, b->client);
    assert_int_equal(a->member, b->member);
}

static inline void assert_headers_equal(const struct scenario_headers *a, const struct scenario_headers *b)
{
    assert_int_equal(a->count, b->count);
    assert_int_equal(a->any << 1 | a->with_x, b->any << 1 | b->with_x);
    for (uint32_t i = 0; i < a->count; i++) {
        assert_string_equal(a->list[i].name, b->list[i].name);
        assert_int_equal(g_strcmp0(a->list[i].value, b->list[i].value), 0);
    }
}

static inline void assert_queues_equal(const struct scenario_queue *a, const struct scenario_queue *b)
{
    assert_string_equal(a->name, b->name);
    assert_int_equal(a->durable, b->durable);
    assert_int_equal(a->fsync, b->fsync);
    assert_int_equal(a->dispatch, b->dispatch);
    assert_int_equal(a->consumer_type, b->consumer_type);
    assert_int_equal(a->fsync_interval_ns, b->fsync_interval_ns);
    assert_int_equal(a->replication, b->replication);
    assert_int_equal(a->confirm_after, b->confirm_after);
    assert_int_equal(a->in_memory, b->in_memory);
    assert_int_equal(a->catch_up, b->catch_up);
    assert_int_equal(a->min_in_sync, b->min_in_sync);
    assert_int_equal(a->delivers_committed, b->delivers_committed);
    assert_int_equal(a->unclean, b->unclean);
    assert_int_equal(a->elects_eligible, b->elects_eligible);
    assert_int_equal(a->lag_timeout_ns, b->lag_timeout_ns);
    assert_int_equal(a->is_log, b->is_log);
    assert_memory_equal(&a->topic, &b->topic, sizeof a->topic);
    assert_int_equal(a->unavailable, b->unavailable);
    assert_int_equal(a->replicas, b->replicas);
    assert_int_equal(a->mirrors, b->mirrors);
    assert_int_equal(a->writes_one, b->writes_one);
    assert_int_equal(a->first, b->first);
    assert_int_equal(a->ship_every_ns, b->ship_every_ns);
    assert_int_equal(a->ship_delay_ns, b->ship_delay_ns);
    assert_memory_equal(&a->on_suspect, &b->on_suspect, sizeof a->on_suspect);
    assert_memory_equal(&a->on_disconnect, &b->on_disconnect, sizeof a->on_disconnect);
    assert_memory_equal(&a->timeout, &b->timeout, sizeof a->timeout);
    assert_memory_equal(&a->on_refusal, &b->on_refusal, sizeof a->on_refusal);
    assert_int_equal(a->ack_interval_ns, b->ack_interval_ns);
    assert_int_equal(a->acks_needed, b->acks_needed);
    assert_int_equal(a->delivery_limit, b->delivery_limit);
    assert_int_equal(a->pre_vote, b->pre_vote);
    assert_int_equal(a->fall_back_ns, b->fall_back_ns);
    assert_int_equal(a->votes_by_log, b->votes_by_log);
    assert_int_equal(a->consumers_elect, b->consumers_elect);
    assert_int_equal(a->repeats_missed, b->repeats_missed);
    assert_int_equal(a->patient, b->patient);
    assert_int_equal(a->refuses, b->refuses);
    assert_int_equal(a->call_timeout_ns, b->call_timeout_ns);
    assert_int_equal(a->continues, b->continues);
    assert_int_equal(a->ring, b->ring);
    assert_int_equal(a->rejoins, b->rejoins);
    assert_int_equal(a->counts_lost_nodes, b->counts_lost_nodes);
    assert_int_equal(a->spares_timeouts, b->spares_timeouts);
    assert_int_equal(a->syncs_for_confirms, b->syncs_for_confirms);
    assert_int_equal(a->fsync_below_bytes, b->fsync_below_bytes);
    assert_memory_equal(&a->ack_buffer, &b->ack_buffer, sizeof a->ack_buffer);
    assert_memory_equal(&a->rules, &b->rules, sizeof a->rules);
    assert_int_equal(a->dead_letter_exchange, b->dead_letter_exchange);
    assert_int_equal(g_strcmp0(a->dead_letter_key, b->dead_letter_key), 0);
}

static inline void assert_accesses_equal(const struct scenario_access *a, const struct scenario_access *b)
{
    assert_int_equal(a->order, b->order);
    assert_int_equal(a->jitter_ppm, b->jitter_ppm);
    assert_int_equal(a->tcp_timeout_ns, b->tcp_timeout_ns);
    assert_int_equal(a->timers, b->timers);
}

static inline void assert_producers_equal(const struct scenario_producer *a, const struct scenario_producer *b)
{
    assert_string_equal(a->name, b->name);
    assert_int_equal(a->count, b->count);
    assert_int_equal(a->queue, b->queue);
    assert_int_equal(g_strcmp0(a->routing_key, b->routing_key), 0);
    assert_int_equal(a->exchange, b->exchange);
    assert_int_equal(a->further_count, b->further_count);
    if (a->further_count > 0)
        assert_memory_equal(a->further, b->further, a->further_count * sizeof a->further[0]);
    assert_int_equal(a->arrivals, b->arrivals);
    assert_int_equal(a->confirms << 2 | a->mandatory << 1 | a->persistent,
                     b->confirms << 2 | b->mandatory << 1 | b->persistent);
    assert_variates_equal(&a->interval, &b->interval);
    assert_int_equal(a->trace_count, b->trace_count);
    if (a->trace_ns)
        assert_memory_equal(a->trace_ns, b->trace_ns, a->trace_count * sizeof a->trace_ns[0]);
    assert_int_equal(a->trace_size != NULL, b->trace_size != NULL);
    if (a->trace_size)
        assert_memory_equal(a->trace_size, b->trace_size, a->trace_count * sizeof a->trace_size[0]);
    assert_int_equal(a->messages, b->messages);
    assert_int_equal(a->size_bytes, b->size_bytes);
    assert_int_equal(a->priority, b->priority);
    assert_int_equal(a->has_ttl + a->ttl_ns, b->has_ttl + b->ttl_ns);
    assert_headers_equal(&a->headers, &b->headers);
    assert_int_equal(a->in_flight_max, b->in_flight_max);
    assert_int_equal(a->acks, b->acks);
    assert_int_equal(a->idempotence, b->idempotence);
    assert_int_equal(a->lanes, b->lanes);
    assert_int_equal(a->retries_errors, b->retries_errors);
    assert_int_equal(a->retry_check_ns, b->retry_check_ns);
    assert_int_equal(a->ack_timeout_ns, b->ack_timeout_ns);
    assert_int_equal(a->asks_metadata, b->asks_metadata);
    assert_memory_equal(a->reconnect_ns, b->reconnect_ns, sizeof a->reconnect_ns);
    assert_int_equal(a->attempts_max, b->attempts_max);
    assert_int_equal(a->deadline_ns, b->deadline_ns);
    assert_int_equal(a->retry_timeout_ns, b->retry_timeout_ns);
    assert_int_equal(a->backoff_min_ns, b->backoff_min_ns);
    assert_int_equal(a->backoff_max_ns, b->backoff_max_ns);
    assert_int_equal(a->connect_timeout_ns, b->connect_timeout_ns);
    assert_int_equal(a->first_node, b->first_node);
    assert_accesses_equal(&a->access, &b->access);
    assert_int_equal(a->job.sets_service, b->job.sets_service);
    assert_int_equal(a->job.sets_dependency, b->job.sets_dependency);
    assert_int_equal(a->job.dependency, b->job.dependency);
    assert_variates_equal(&a->job.service, &b->job.service);
    assert_int_equal(a->job.sets_call_time, b->job.sets_call_time);
    assert_variates_equal(&a->job.call_time, &b->job.call_time);
}

static inline void assert_consumers_equal(const struct scenario_consumer *a, const struct scenario_consumer *b)
{
    assert_string_equal(a->name, b->name);
    assert_int_equal(a->count, b->count);
    assert_int_equal(a->queue, b->queue);
    assert_int_equal(a->prefetch, b->prefetch);
    assert_int_equal(a->ack_every, b->ack_every);
    assert_int_equal(a->weight, b->weight);
    assert_int_equal(a->priority, b->priority);
    assert_int_equal(a->reject_method, b->reject_method);
    assert_int_equal(a->auto_ack << 1 | a->requeue, b->auto_ack << 1 | b->requeue);
    assert_variates_equal(&a->service, &b->service);
    assert_int_equal(a->dependency, b->dependency);
    assert_int_equal(a->job_timeout_ns, b->job_timeout_ns);
    assert_int_equal(a->job_retry.given, b->job_retry.given);
    assert_int_equal(a->job_retry.in_worker, b->job_retry.in_worker);
    assert_int_equal(a->job_retry.attempts, b->job_retry.attempts);
    assert_int_equal(a->job_retry.jitter_ppm, b->job_retry.jitter_ppm);
    assert_memory_equal(a->job_retry.backoff_ns, b->job_retry.backoff_ns, sizeof a->job_retry.backoff_ns);
    assert_int_equal(a->dedupe_window, b->dedupe_window);
    assert_int_equal(a->reject_ppm, b->reject_ppm);
    assert_int_equal(a->poison_every, b->poison_every);
    assert_int_equal(a->ack_again_ppm, b->ack_again_ppm);
    assert_int_equal(a->backoff_min_ns, b->backoff_min_ns);
    assert_int_equal(a->backoff_max_ns, b->backoff_max_ns);
    assert_int_equal(a->connect_timeout_ns, b->connect_timeout_ns);
    assert_int_equal(a->first_node, b->first_node);
    assert_int_equal(a->after_cancel, b->after_cancel);
    assert_int_equal(a->member.number, b->member.number);
    assert_int_equal(a->member.commits_manually, b->member.commits_manually);
    assert_int_equal(a->member.surveys, b->member.surveys);
    assert_int_equal(a->member.assignment, b->member.assignment);
    assert_int_equal(a->member.poll_records, b->member.poll_records);
    assert_int_equal(a->member.commit_ns, b->member.commit_ns);
    assert_int_equal(a->member.session_ns, b->member.session_ns);
    assert_int_equal(a->member.heartbeat_ns, b->member.heartbeat_ns);
    assert_int_equal(a->member.poll_ns, b->member.poll_ns);
    assert_int_equal(a->stays_pending, b->stays_pending);
    assert_accesses_equal(&a->access, &b->access);
}

static inline void assert_groups_equal(const struct scenario_fault *a, const struct scenario_fault *b)
{
    assert_int_equal(a->group_count, b->group_count);
    for (uint32_t i = 0; i < a->group_count; i++) {
        assert_int_equal(a->groups[i].count, b->groups[i].count);
        for (uint32_t j = 0; j < a->groups[i].count; j++)
            assert_selectors_equal(&a->groups[i].members[j], &b->groups[i].members[j]);
    }
}

static inline void assert_triggers_equal(const struct scenario_trigger *a, const struct scenario_trigger *b)
{
    assert_int_equal(a->given << 1 | a->anywhere, b->given << 1 | b->anywhere);
    assert_int_equal(a->event, b->event);
    assert_int_equal(a->queue, b->queue);
    assert_int_equal(a->nth, b->nth);
    assert_selectors_equal(&a->of, &b->of);
    if (a->given)
        assert_string_equal(a->text, b->text);
}

static inline void assert_faults_equal(const struct scenario_fault *a, const struct scenario_fault *b)
{
    assert_string_equal(a->name, b->name);
    assert_ptr_equal(a->kind, b->kind);
    assert_int_equal(a->recurring << 2 | a->one_way << 1 | a->ends, b->recurring << 2 | b->one_way << 1 | b->ends);
    assert_int_equal(a->any_peer, b->any_peer);
    assert_int_equal(a->wipe << 2 | a->latency.given << 1 | a->latency.adds,
                     b->wipe << 2 | b->latency.given << 1 | b->latency.adds);
    assert_variates_equal(&a->latency.by, &b->latency.by);
    assert_int_equal(a->loss_ppm, b->loss_ppm);
    assert_int_equal(a->factor_ppm, b->factor_ppm);
    assert_int_equal(a->jump_ns, b->jump_ns);
    assert_int_equal(a->damage << 2 | a->hits_last << 1 | a->fails_writes,
                     b->damage << 2 | b->hits_last << 1 | b->fails_writes);
    assert_int_equal(a->how << 1 | a->wait, b->how << 1 | b->wait);
    assert_int_equal(a->gap_ns, b->gap_ns);
    assert_groups_equal(a, b);
    assert_int_equal(a->in_flight, b->in_flight);
    assert_int_equal(a->forced, b->forced);
    assert_ptr_equal(a->random, b->random);
    assert_int_equal(a->entry, b->entry);
    assert_int_equal(a->wipe_ppm, b->wipe_ppm);
    assert_int_equal(a->together, b->together);
    assert_int_equal(a->renews << 2 | a->keep_majority << 1 | a->swarm,
                     b->renews << 2 | b->keep_majority << 1 | b->swarm);
    assert_variates_equal(&a->at, &b->at);
    assert_triggers_equal(&a->when, &b->when);
    assert_int_equal(a->from_ns, b->from_ns);
    assert_int_equal(a->until_ns, b->until_ns);
    assert_variates_equal(&a->length, &b->length);
    assert_selectors_equal(&a->target, &b->target);
    assert_selectors_equal(&a->other, &b->other);
}

static inline void assert_expectations_equal(const struct scenario_expectation *a, const struct scenario_expectation *b)
{
    assert_string_equal(a->path, b->path);
    assert_string_equal(a->text, b->text);
    assert_int_equal(a->over, b->over);
    assert_int_equal(a->list, b->list);
    assert_int_equal(a->condition, b->condition);
    assert_memory_equal(&a->low, &b->low, sizeof a->low);
    assert_memory_equal(&a->high, &b->high, sizeof a->high);
}

static inline void assert_checks_equal(const struct scenario_check *a, const struct scenario_check *b)
{
    assert_int_equal(a->messages, b->messages);
    assert_int_equal(a->clients, b->clients);
    assert_int_equal(a->kills, b->kills);
    assert_int_equal(a->power_offs, b->power_offs);
    assert_int_equal(a->disconnects, b->disconnects);
    assert_int_equal(a->stops, b->stops);
    assert_int_equal(a->promotions, b->promotions);
    assert_int_equal(a->disk_errors, b->disk_errors);
    assert_int_equal(a->corruptions, b->corruptions);
    assert_int_equal(a->suspicions, b->suspicions);
    assert_int_equal(a->restarts, b->restarts);
    assert_int_equal(a->timeouts, b->timeouts);
    assert_int_equal(a->reconnects, b->reconnects);
    assert_int_equal(a->ticks, b->ticks);
    assert_int_equal(a->faults, b->faults);
    assert_int_equal(a->reorderings, b->reorderings);
    assert_true(properties_equal(a->properties, b->properties));
    assert_int_equal(a->states_max, b->states_max);
    assert_int_equal(a->reduced, b->reduced);
    assert_int_equal(a->for_ns, b->for_ns);
    assert_int_equal(a->from, b->from);
    assert_int_equal(a->from_ns, b->from_ns);
}

static inline void assert_heads_equal(const struct scenario *a, const struct scenario *b)
{
    assert_string_equal(a->name, b->name);
    assert_string_equal(a->description ? a->description : "", b->description ? b->description : "");
    assert_int_equal(a->model, b->model);
    assert_int_equal(a->model_settings == NULL, b->model_settings == NULL);
    assert_true(a->model_settings == NULL ||
                g_strv_equal((const char *const *)a->model_settings, (const char *const *)b->model_settings));
    assert_int_equal(a->seed, b->seed);
    assert_int_equal(a->duration_ns, b->duration_ns);
    assert_int_equal(a->warm_up_ns, b->warm_up_ns);
    assert_int_equal(a->drain_ns, b->drain_ns);
    assert_int_equal(a->heal, b->heal);
    assert_int_equal(a->window_ns, b->window_ns);
    assert_int_equal(a->deadline_ns, b->deadline_ns);
    assert_int_equal(a->threshold_ppm, b->threshold_ppm);
    assert_variates_equal(&a->boot_time, &b->boot_time);
    assert_variates_equal(&a->cpu, &b->cpu);
    assert_int_equal(a->connect_ns, b->connect_ns);
    assert_variates_equal(&a->disk_append, &b->disk_append);
    assert_variates_equal(&a->disk_fsync, &b->disk_fsync);
    assert_int_equal(a->disk_bandwidth, b->disk_bandwidth);
    assert_memory_equal(&a->alarms, &b->alarms, sizeof a->alarms);
    assert_variates_equal(&a->latency, &b->latency);
    assert_int_equal(a->bandwidth, b->bandwidth);
    assert_int_equal(a->loss_ppm, b->loss_ppm);
    assert_int_equal(a->partition_handling, b->partition_handling);
    assert_int_equal(a->forwards, b->forwards);
    assert_int_equal(a->routing, b->routing);
    assert_int_equal(a->keeps_clients, b->keeps_clients);
    assert_int_equal(a->controllers, b->controllers);
    assert_int_equal(a->fencing, b->fencing);
    assert_int_equal(a->offset_replicas, b->offset_replicas);
    assert_int_equal(a->offset_min_in_sync, b->offset_min_in_sync);
    assert_int_equal(a->replica_timeout_ns, b->replica_timeout_ns);
    assert_int_equal(a->stop_keeps_session, b->stop_keeps_session);
    assert_int_equal(a->elects_last_fenced, b->elects_last_fenced);
    assert_int_equal(a->session_checks, b->session_checks);
    assert_memory_equal(a->handover_lag_ns, b->handover_lag_ns, sizeof a->handover_lag_ns);
    assert_memory_equal(a->controller_failover_ns, b->controller_failover_ns, sizeof a->controller_failover_ns);
    assert_int_equal(a->serial_requests, b->serial_requests);
    assert_int_equal(a->verifies, b->verifies);
    assert_int_equal(a->stops_minority, b->stops_minority);
    assert_memory_equal(&a->standby, &b->standby, sizeof a->standby);
    assert_int_equal(a->ack_delay_ns, b->ack_delay_ns);
    assert_int_equal(a->linux_tcp, b->linux_tcp);
    assert_int_equal(a->first_publish_blocks, b->first_publish_blocks);
    assert_memory_equal(&a->detector, &b->detector, sizeof a->detector);
    assert_int_equal(a->further_detector_count, b->further_detector_count);
    assert_memory_equal(a->further_detectors, b->further_detectors, sizeof a->further_detectors);
    assert_memory_equal(&a->client_detector, &b->client_detector, sizeof a->client_detector);
    assert_checks_equal(&a->check, &b->check);
}

static inline void assert_scenarios_equal(const struct scenario *a, const struct scenario *b)
{
    assert_heads_equal(a, b);
    assert_int_equal(a->node_count, b->node_count);
    for (uint32_t i = 0; i < a->node_count; i++)
        assert_string_equal(a->nodes[i].name, b->nodes[i].name);
    assert_int_equal(a->queue_count, b->queue_count);
    assert_int_equal(a->binding_count, b->binding_count);
    for (uint32_t i = 0; i < a->binding_count; i++)
        assert_headers_equal(&a->bindings[i].arguments, &b->bindings[i].arguments);
    for (uint32_t i = 0; i < a->queue_count; i++)
        assert_queues_equal(&a->queues[i], &b->queues[i]);
    assert_int_equal(a->producer_count, b->producer_count);
    for (uint32_t i = 0; i < a->producer_count; i++)
        assert_producers_equal(&a->producers[i], &b->producers[i]);
    assert_int_equal(a->dependency_count, b->dependency_count);
    for (uint32_t i = 0; i < a->dependency_count; i++) {
        assert_string_equal(a->dependencies[i].name, b->dependencies[i].name);
        assert_variates_equal(&a->dependencies[i].service, &b->dependencies[i].service);
        assert_int_equal(a->dependencies[i].concurrency, b->dependencies[i].concurrency);
        assert_int_equal(a->dependencies[i].waiting_max, b->dependencies[i].waiting_max);
        assert_int_equal(a->dependencies[i].wait_max_ns, b->dependencies[i].wait_max_ns);
        assert_int_equal(a->dependencies[i].token_every_ns, b->dependencies[i].token_every_ns);
        assert_int_equal(a->dependencies[i].burst, b->dependencies[i].burst);
    }
    assert_int_equal(a->consumer_count, b->consumer_count);
    for (uint32_t i = 0; i < a->consumer_count; i++)
        assert_consumers_equal(&a->consumers[i], &b->consumers[i]);
    assert_int_equal(a->fault_count, b->fault_count);
    for (uint32_t i = 0; i < a->fault_count; i++)
        assert_faults_equal(&a->faults[i], &b->faults[i]);
    assert_int_equal(a->expectation_count, b->expectation_count);
    for (uint32_t i = 0; i < a->expectation_count; i++)
        assert_expectations_equal(&a->expectations[i], &b->expectations[i]);
}

#endif
