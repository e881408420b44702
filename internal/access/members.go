package access

import (
	"context"
	"fmt"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// knownMember is the last answer of a directory about a user. It keeps sessions working, at both
// managers, while the directory is down.
type knownMember struct {
	Name string      `json:"name"`
	Role futago.Role `json:"role"`
	// Grants identifies the settings that gave the role.
	Grants string    `json:"grants"`
	At     time.Time `json:"at"`
}

const knownMembers record.Class[knownMember] = "directory member"

// MemberSequence orders the writes of [Directory.Note].
const MemberSequence = "directory members"

// An unchanged answer is stored again after memberRenewal. So memberLife outlasts every session.
const (
	memberRenewal = 12 * time.Hour
	memberLife    = 25 * time.Hour
)

func (d *Directory) grants() string {
	return resource.Revision(fmt.Appendf(nil, "%q %q %q %v", d.BaseDN, d.UserFilter, d.GroupFilter, d.Groups))
}

// Note adds the directory's answer about a user to a batch, if it is news. A refused user has no role.
func (d *Directory) Note(ctx context.Context, r record.Reader, b *record.Batch, m Member, now time.Time) error {
	known, found, err := knownMembers.Get(ctx, r, m.Name)
	switch {
	case err != nil:
		return err
	case m.Role == "" && found:
		knownMembers.Delete(b, m.Name)
	case m.Role == "":
	case known.Role != m.Role || known.Grants != d.grants() || now.Sub(known.At) > memberRenewal:
		return knownMembers.Put(b, m.Name, knownMember{m.Name, m.Role, d.grants(), now.UTC()})
	}
	return nil
}

// LastRole returns the role that the directory last gave a user under its current settings, or "".
func (d *Directory) LastRole(ctx context.Context, r record.Reader, name string) (futago.Role, error) {
	known, _, err := knownMembers.Get(ctx, r, name)
	if err != nil || known.Grants != d.grants() {
		return "", err
	}
	return known.Role, nil
}

// ForgetMembers deletes the answers that no session needs any more.
func ForgetMembers(ctx context.Context, log record.Log, now time.Time) error {
	b, err := record.Begin(ctx, log, MemberSequence)
	if err != nil {
		return err
	}
	all, err := knownMembers.Scan(ctx, log, record.Range{})
	for _, m := range all {
		if now.Sub(m.At) > memberLife && len(b.Writes) < record.MaxWrites {
			knownMembers.Delete(&b, m.Name)
		}
	}
	if err != nil || len(b.Writes) == 0 {
		return err
	}
	return log.Write(ctx, b)
}
