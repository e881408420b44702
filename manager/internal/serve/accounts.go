package serve

import (
	"context"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/subject"
	"github.com/futago/futago/manager/internal/task"
)

// Accounts implements the sign-ins of [subject.Accounts].
type Accounts struct{ *Host }

// SingleSignOn returns that service for the current replica. A standby proposes its writes to the leader.
func (s Accounts) SingleSignOn() (sso.Service, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return sso.Service{}, err
	}
	return sso.Service{
		Records: replica.Records(), Keys: s.Keys, Now: s.Env.Now,
		Write: func(ctx context.Context, fill func(*record.Batch) error) error {
			return s.WriteRecords(ctx, subject.Actor{Name: string(s.Env.Member), Proposal: task.NewID(), Local: true}, sso.Sequence, fill)
		},
	}, nil
}

// Directory returns the directory of a user name, or nil, with its password in plain text.
func (s Accounts) Directory(ctx context.Context, name string) (*access.Directory, string, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, "", err
	}
	all, err := access.Directories.All(ctx, replica.Records())
	d, login := access.FindDirectory(all, name)
	if d != nil {
		err = resource.Open(d, s.Keys)
	}
	return d, login.User, err
}
