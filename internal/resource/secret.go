package resource

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/credential"
)

// Secret marks a field that is sealed in the log and masked in replies. A client that
// sends the mask back keeps the stored value. Use string(s) for the text.
//
// The same applies to the credentials that package credential finds inside ordinary strings.
// These are called embedded.
type Secret string

// String masks the secret in logs and messages.
func (s Secret) String() string { return futago.Secret(s).String() }

// Keys seals and opens secrets with the cluster's key.
type Keys interface {
	Seal(plain string) (futago.Secret, error)
	Open(sealed futago.Secret) (string, error)
}

// embeddedPrefix precedes the plain text of an embedded credential, so that no other sealed
// text opens in its place.
const embeddedPrefix = "embedded: "

// vault is what sealing needs to know of the cluster.
type vault struct {
	keys   Keys
	prefix string
	// contains reports whether a node is in a scope. It is optional.
	contains func(scope, node string) bool
}

// Open replaces the sealed secrets of a stored object with their plain text.
func Open[T any](v *T, keys Keys) error {
	return replaceSecrets(v, vault{keys: keys, prefix: embeddedPrefix}.open)
}

// Mask replaces the secrets of an object with the mask.
func Mask[T any](v *T) { MaskValue(reflect.ValueOf(v)) }

// MaskValue is [Mask] for a value that can be set, or a pointer.
func MaskValue(v reflect.Value) {
	ReplaceValue(v, func(string) string { return futago.Masked })
}

// ReplaceValue replaces each secret of a value that can be set, or of a pointer.
func ReplaceValue(v reflect.Value, replace func(secret string) string) {
	walkSecrets(v, func(_ slot, s string) (string, error) { return replace(s), nil })
}

// Secrets returns the secrets of an opened object, to mask them in output.
func Secrets[T any](v *T) (list []string) {
	EachSecret(v, func(_, plain string) {
		if len(plain) >= credential.MinLength {
			list = append(list, plain)
		}
	})
	return list
}

// EachSecret visits the secrets of an object with their JSON paths. It changes nothing.
func EachSecret[T any](v *T, visit func(field, text string)) {
	_ = replaceSecrets(v, func(at slot, s string) (string, error) {
		visit(at.field, s)
		return s, nil
	})
}

func (x vault) open(at slot, s string) (string, error) {
	prefix := ""
	if at.embedded {
		if !credential.IsSealed(s) {
			return s, nil
		}
		s, prefix = strings.Trim(s, "{}"), x.prefix
	}
	plain, err := x.keys.Open(futago.Secret(s))
	if plain, ours := strings.CutPrefix(plain, prefix); err == nil && ours {
		return plain, nil
	}
	return "", futago.Errorf(futago.CodeInvalid, "%s: the stored secret cannot be opened with this cluster's key", at.field).WithAction("set it again")
}

func (x vault) seal(at slot, plain string) (string, error) {
	if !at.embedded {
		sealed, err := x.keys.Seal(plain)
		return sealed.Reveal(), err
	}
	sealed, err := x.keys.Seal(x.prefix + plain)
	return credential.Embed(sealed), err
}

// secretsOf returns the secrets of an object by the IDs of their slots.
func secretsOf[T any](v *T) map[string]string {
	found := map[string]string{}
	_ = replaceSecrets(v, func(at slot, s string) (string, error) {
		found[at.id] = s
		return s, nil
	})
	return found
}

// unmask fills in the stored secrets, and returns their slots.
func unmask[T any](v *T, stored map[string]string, x vault) (kept []slot, err error) {
	err = replaceSecrets(v, func(at slot, s string) (string, error) {
		switch {
		case at.embedded && credential.IsSealed(s):
			return "", futago.Errorf(futago.CodeInvalid, "%s: contains sealed text", at.field).WithAction("send the secret itself")
		case s != futago.Masked:
			return s, nil
		case stored[at.id] == "" && at.origin != "":
			return "", futago.Errorf(futago.CodeInvalid, "%s: the value is masked, but no secret is stored for it with %s", at.field, at.origin).WithAction("send the secret itself")
		case stored[at.id] == "":
			return "", futago.Errorf(futago.CodeInvalid, "%s: the value is masked, but no secret is stored for it", at.field).WithAction("send the secret itself")
		}
		kept = append(kept, at)
		return x.open(at, stored[at.id])
	})
	return kept, err
}

// checkTargets refuses to keep a secret that would go where the old object did not send it.
// Both objects are open. With anyNode, the object's nodes do not decide where that is.
func checkTargets[T any](v, old *T, kept []slot, x vault, anyNode bool) error {
	before, after := targetsOf(old), targetsOf(v)
	for _, at := range kept {
		known := before[at.part]
		for _, t := range after[at.part] {
			narrowed := func(k target) bool { return k.name == "on" && x.contains != nil && x.contains(k.value, t.value) }
			if !slices.Contains(known, t) && (t.name != "on" || !anyNode && !slices.ContainsFunc(known, narrowed)) {
				return Retargeted(at.field, t.name)
			}
		}
	}
	return nil
}

// checkOwnersTargets is checkTargets for the settings that an owner shares with the rest of the object.
func checkOwnersTargets[T any](v, old *T, kept []slot, sentBy func(*T, string) (*T, error)) error {
	checked := map[string]bool{"": true}
	for _, at := range kept {
		if checked[at.owner] {
			continue
		}
		checked[at.owner] = true
		before, errBefore := sentBy(old, at.owner)
		after, errAfter := sentBy(v, at.owner)
		if err := cmp.Or(errAfter, errBefore); err != nil {
			return err
		}
		if err := checkTargets(after, before, []slot{{field: at.field}}, vault{}, false); err != nil {
			return err
		}
	}
	return nil
}

// Retargeted is the error for a masked secret whose target has changed.
func Retargeted(field, changed string) error {
	return inputfact.SecretRetargeted.Error(futago.CodeInvalid, field, changed)
}

// seal treats all input as plain text, so that a client cannot have another object's
// secret opened. An unchanged secret keeps its sealed text, and the object its revision.
func seal[T any](v *T, stored map[string]string, x vault) error {
	return replaceSecrets(v, func(at slot, s string) (string, error) {
		if at.inCommand != "" && s != stored[at.id] {
			return s, passwordInCommand(at)
		} else if at.inCommand != "" {
			return s, nil
		}
		if old, err := x.open(at, stored[at.id]); err == nil && old == s && stored[at.id] != s {
			return stored[at.id], nil
		}
		return x.seal(at, s)
	})
}

// sealEmbedded seals the credentials that a stored object has in clear, and reports whether it had any.
func sealEmbedded[T any](v *T, x vault) (bool, error) {
	before := secretsOf(v)
	err := replaceSecrets(v, func(at slot, s string) (string, error) {
		if !at.embedded || at.inCommand != "" || credential.IsSealed(s) {
			return s, nil
		}
		return x.seal(at, s)
	})
	return !maps.Equal(before, secretsOf(v)), err
}

// CheckCommands refuses a pointer to an object whose commands or scripts have a literal password.
func CheckCommands(v reflect.Value) error {
	return walkSecrets(v, func(at slot, s string) (string, error) {
		if at.inCommand != "" {
			return s, passwordInCommand(at)
		}
		return s, nil
	}).err
}

func passwordInCommand(at slot) error {
	variable := strings.ToUpper(strings.NewReplacer("-", "_", ".", "_").Replace(at.inCommand))
	return futago.Errorf(futago.CodeInvalid, "%s: has a password, which everyone who reads it would see", at.field).
		WithAction("give it as %s in env or --env, and write %s in its place", variable, `"$`+variable+`"`)
}
