// Package jobservice answers the requests about job units, queues, triggers, job sessions and unfinished work.
package jobservice

import (
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

// Service implements [service.Jobs].
type Service struct{ *serve.Host }

// Secrets seals and opens the secrets of jobs and runs.
type Secrets struct {
	Keys resource.Keys
	Env  task.Env
}

func (s Service) secrets() Secrets { return Secrets{s.Keys, s.Env} }
