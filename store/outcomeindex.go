package store

import (
	"hash/fnv"
	"maps"
	"slices"
	"sync"
	"time"
	"unique"

	"github.com/futago/futago/internal/futago"
)

// maxOutcomes bounds an [outcomeIndex], to about 40 MB. Further sessions are read for each report.
const maxOutcomes = 450_000

// outcomeIndex has the results of ended sessions by their numbers. Each manager derives it in memory.
// It may still have deleted sessions.
type outcomeIndex struct {
	mu       sync.Mutex
	byNumber map[uint64]outcome
	// version rises when a result changes, so that one which was read before is not added afterwards.
	version uint64
}

// outcome is what a report needs of a session.
type outcome struct {
	result unique.Handle[unitResult]
	// The start of the session, and the start and end of its first job.
	started, jobStarted, jobEnded instant
	retried                       instant
	work                          uint64 // tells the attempts of one piece of work from those of another
}

func hashOfWork(id string) uint64 {
	h := fnv.New64a()
	h.Write([]byte(id))
	return h.Sum64()
}

type unitResult struct {
	unit   futago.JobID
	state  futago.JobState
	status futago.JobStatus
	reason futago.JobReason
}

// instant is a time in nanoseconds since 1970, or 0 for the zero time.
type instant int64

func instantOf(t time.Time) instant {
	if t.IsZero() {
		return 0
	}
	return instant(t.UnixNano())
}

func (i instant) time() time.Time {
	if i == 0 {
		return time.Time{}
	}
	return time.Unix(0, int64(i)).UTC()
}

// find returns the known outcomes, the numbers of the others, and the version for adding those.
func (x *outcomeIndex) find(numbers []uint64) (known []outcome, missing []uint64, version uint64) {
	x.mu.Lock()
	defer x.mu.Unlock()
	known = make([]outcome, 0, len(numbers))
	for _, number := range numbers {
		o, found := x.byNumber[number]
		if found {
			known = append(known, o)
		} else {
			missing = append(missing, number)
		}
	}
	return known, missing, x.version
}

func (x *outcomeIndex) add(version, number uint64, o outcome) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if version == x.version && len(x.byNumber) < maxOutcomes {
		x.byNumber[number] = o
	}
}

// forget follows the commit that has changed some results.
func (x *outcomeIndex) forget(numbers []uint64) {
	if len(numbers) == 0 {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.version++
	for _, number := range numbers {
		delete(x.byNumber, number)
	}
}

func (x *outcomeIndex) reset() {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.version++
	x.byNumber = map[uint64]outcome{}
}

// keepOnly drops the sessions that a sorted list lacks.
func (x *outcomeIndex) keepOnly(numbers []uint64) {
	x.mu.Lock()
	defer x.mu.Unlock()
	maps.DeleteFunc(x.byNumber, func(number uint64, _ outcome) bool {
		_, stored := slices.BinarySearch(numbers, number)
		return !stored
	})
}
