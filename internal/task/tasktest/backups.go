package tasktest

import (
	"context"
	"errors"
	"io"

	"github.com/futago/futago/internal/futago"
)

// BackupFunc writes the scheduled backup of a manager.
type BackupFunc func(ctx context.Context, by futago.MemberID, passphrase string, to io.Writer) error

// OnBackup sets what writes scheduled backups from now on. Without it, they fail.
func (s *Sim) OnBackup(f BackupFunc) { s.backup.Store(&f) }

func (p *process) backup(ctx context.Context, passphrase string, to io.Writer) error {
	f := p.sim.backup.Load()
	if f == nil {
		return errors.New("the test has not called OnBackup")
	}
	return (*f)(ctx, p.id, passphrase, to)
}
