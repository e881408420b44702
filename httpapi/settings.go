package httpapi

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/futago"
)

const settingsPath = "/api/v1/settings/intake"

// masked hides the secrets. Sealed ones are of no use without the cluster's
// key, and yet nobody's business.
func masked(s futago.IntakeSettings) futago.IntakeSettings {
	s.SNMPUsers = slices.Clone(s.SNMPUsers)
	for i := range s.SNMPUsers {
		u := &s.SNMPUsers[i]
		for _, p := range []*futago.Secret{&u.AuthPass, &u.PrivPass} {
			if *p != "" {
				*p = futago.Masked
			}
		}
	}
	return s
}

// checkSecrets refuses what the present settings cannot fill in: a masked
// secret of a user that has none, and ciphertext, which may be another
// cluster's.
func (a *API) checkSecrets(ctx context.Context, s futago.IntakeSettings) error {
	if slices.Contains(s.Communities, futago.Masked) {
		return futago.Errorf(futago.CodeInvalid, "body.communities: a community is masked").WithAction("read the settings as an operator")
	}
	present, err := a.o.Services.Events.IntakeSettings(ctx)
	if err != nil {
		return err
	}
	if present.Revision != s.Revision {
		return nil // the conflict is told first
	}
	old := map[string]futago.SNMPUser{}
	for _, u := range present.SNMPUsers {
		old[u.Name] = u
	}
	for i, u := range s.SNMPUsers {
		for _, p := range []struct {
			field     string
			new, kept futago.Secret
		}{{"auth_pass", u.AuthPass, old[u.Name].AuthPass}, {"priv_pass", u.PrivPass, old[u.Name].PrivPass}} {
			switch {
			case p.new.Sealed():
				return futago.Errorf(futago.CodeInvalid, "body.snmp_users[%d].%s: begins with %q", i, p.field, futago.SealedPrefix).
					WithAction("send the passphrase itself")
			case p.new.Reveal() == futago.Masked && p.kept == "":
				return futago.Errorf(futago.CodeInvalid, "body.snmp_users[%d].%s: is masked, and user %q has no such passphrase", i, p.field, u.Name).
					WithAction("send the passphrase itself; it does not move with a new name")
			}
		}
	}
	return nil
}
