package resource

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/failover/exitreason"
)

func (x *execution) reasonFile() string { return filepath.Join(x.env.Dir, x.env.key()+".reason") }

func (x *execution) verdictFile() string { return filepath.Join(x.env.Dir, x.env.key()+".verdict") }

// createScriptFile creates an empty file that the script's user can write.
func (x *execution) createScriptFile(path string) error {
	user, _, err := supervise.Credential(x.def.User)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if user != nil {
		err = f.Chown(int(user.Uid), int(user.Gid))
	}
	return errors.Join(err, f.Close())
}

// withReason adds the start script's own reason to its failure.
func (x *execution) withReason(failure error) error {
	reason := exitreason.Read(x.reasonFile())
	if reason == "" {
		return failure
	}
	return fmt.Errorf("%s; %w", reason, failure)
}
