#include "sim/check/crew.h"

#include <pthread.h>
#include <stdbool.h>
#include <stdlib.h>

#include "models/base/check.h"
#include "models/base/host/host_thread.h"

struct member {
    struct crew *crew;
    uint32_t number;
    pthread_t thread;
};

struct crew {
    void (*work)(void *context, uint32_t member);
    void *context;
    pthread_mutex_t lock;
    pthread_cond_t begins, ends;
    uint64_t waves;   /* begun so far */
    uint32_t working; /* members that have not finished the current wave */
    bool over;
    uint32_t count;
    struct member members[];
};

static void *member_run(void *self)
{
    struct member *member = self;
    struct crew *crew = member->crew;
    uint64_t done = 0;
    pthread_mutex_lock(&crew->lock);
    for (;;) {
        while (crew->waves == done && !crew->over)
            pthread_cond_wait(&crew->begins, &crew->lock);
        if (crew->over)
            break;
        done = crew->waves;
        pthread_mutex_unlock(&crew->lock);
        crew->work(crew->context, member->number);
        pthread_mutex_lock(&crew->lock);
        if (--crew->working == 0)
            pthread_cond_signal(&crew->ends);
    }
    pthread_mutex_unlock(&crew->lock);
    return NULL;
}

struct crew *crew_new(uint32_t count, void (*work)(void *context, uint32_t member), void *context)
{
    CHECK(count > 0);
    struct crew *crew = calloc(1, sizeof *crew + count * sizeof *crew->members);
    CHECK(crew != NULL);
    crew->work = work;
    crew->context = context;
    crew->count = count;
    pthread_mutex_init(&crew->lock, NULL);
    pthread_cond_init(&crew->begins, NULL);
    pthread_cond_init(&crew->ends, NULL);
    for (uint32_t i = 1; i < count; i++) {
        crew->members[i] = (struct member){.crew = crew, .number = i};
        if (!host_thread_start(&crew->members[i].thread, member_run, &crew->members[i])) {
            crew->count = i; /* a limit of memory or processes: the others take the work */
            break;
        }
    }
    return crew;
}

void crew_free(struct crew *crew)
{
    pthread_mutex_lock(&crew->lock);
    crew->over = true;
    pthread_cond_broadcast(&crew->begins);
    pthread_mutex_unlock(&crew->lock);
    for (uint32_t i = 1; i < crew->count; i++)
        pthread_join(crew->members[i].thread, NULL);
    pthread_cond_destroy(&crew->begins);
    pthread_cond_destroy(&crew->ends);
    pthread_mutex_destroy(&crew->lock);
    free(crew);
}

void crew_work(struct crew *crew)
{
    pthread_mutex_lock(&crew->lock);
    crew->waves++;
    crew->working = crew->count - 1;
    pthread_cond_broadcast(&crew->begins);
    pthread_mutex_unlock(&crew->lock);
    crew->work(crew->context, 0);
    pthread_mutex_lock(&crew->lock);
    while (crew->working > 0)
        pthread_cond_wait(&crew->ends, &crew->lock);
    pthread_mutex_unlock(&crew->lock);
}
