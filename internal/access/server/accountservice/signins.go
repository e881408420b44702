package accountservice

import (
	"context"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
)

// SingleSignOn returns that service for the current replica. A standby proposes its writes to the leader.
func (s Service) SingleSignOn() (sso.Service, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return sso.Service{}, err
	}
	return sso.Service{
		Records: replica.Records(), Keys: s.Keys, Now: s.Env.Now,
		Write: func(ctx context.Context, fill func(*record.Batch) error) error {
			return s.WriteRecords(ctx, service.Actor{Name: string(s.Env.Member), Proposal: task.NewID(), Local: true}, sso.Sequence, fill)
		},
	}, nil
}

// Directory returns the directory of a user name, or nil, with its password in plain text.
func (s Service) Directory(ctx context.Context, name string) (*access.Directory, string, error) {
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

// noteTimeout bounds how long a note may delay the request that causes it.
const noteTimeout = time.Second

// note commits what fill adds, if anything. It gives up soon, because a later request notes the same.
func (s Service) note(ctx context.Context, sequence string, fill func(record.Reader, *record.Batch) error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return
	}
	var news record.Batch
	_, hasLeader := replica.Raft.Leader()
	if !hasLeader || fill(replica.Records(), &news) != nil || len(news.Writes) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, noteTimeout)
	defer cancel()
	self := service.Actor{Name: string(s.Env.Member), Proposal: task.NewID(), Local: true}
	err = s.WriteRecords(ctx, self, sequence, func(b *record.Batch) error { return fill(replica.Records(), b) })
	if err != nil {
		s.Env.Log.Debug("a sign-in was not noted", "sequence", sequence, "err", err)
	}
}

func (s Service) NoteMember(ctx context.Context, d *access.Directory, m access.Member) {
	s.note(ctx, access.MemberSequence, func(r record.Reader, b *record.Batch) error { return d.Note(ctx, r, b, m, s.Env.Now()) })
}

func (s Service) LastRole(ctx context.Context, d *access.Directory, user string) (futago.Role, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return "", err
	}
	return d.LastRole(ctx, replica.Records(), user)
}

func (s Service) NoteToken(ctx context.Context, t futago.Token) {
	s.note(ctx, access.TokenSequence, func(r record.Reader, b *record.Batch) error { return access.NoteToken(ctx, r, b, t, s.Env.Now()) })
}

func (s Service) SignOut(ctx context.Context, out access.SignOut) error {
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	user := service.Actor{Name: out.User, Proposal: task.NewID(), Local: true}
	return s.WriteRecords(ctx, user, access.SignOutSequence, func(b *record.Batch) error { return out.Put(ctx, replica.Records(), b, s.Env.Now()) })
}

func (s Service) IsSignedOut(ctx context.Context, session string) (bool, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return false, err
	}
	return access.IsSignedOut(ctx, replica.Records(), session)
}
