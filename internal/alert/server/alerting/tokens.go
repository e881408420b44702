package alerting

import (
	"context"
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

// replacedToken is the sealed successor of a refresh token.
type replacedToken struct {
	// Of is the hash of the configured token, and names the document.
	Of     string          `json:"of"`
	Sealed resource.Secret `json:"sealed"`
	At     time.Time       `json:"at"`
}

const replacedTokens record.Class[replacedToken] = "replaced token"

const (
	// tokenLife is how long a successor that is not replaced in turn is kept.
	tokenLife = 400 * 24 * time.Hour
	// tokenCommit bounds the wait for the log, because a message may report that there is no leader.
	tokenCommit = 2 * time.Second
)

// Tokens implements [notify.TokenStore] in the log.
type Tokens struct {
	Env  task.Env
	Keys resource.Keys
}

func hashOf(token string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(token))) }

// Newest also returns "" if the successor cannot be read. The provider then judges the older token.
func (t Tokens) Newest(ctx context.Context, configured string) string {
	replica, err := t.Env.Replica()
	if err != nil {
		return ""
	}
	stored, found, _ := replacedTokens.Get(ctx, replica.Records(), hashOf(configured))
	if !found {
		return ""
	}
	plain, _ := t.Keys.Open(futago.Secret(stored.Sealed))
	return plain
}

// Replace implements [notify.TokenStore].
func (t Tokens) Replace(ctx context.Context, configured, successor string) bool {
	replica, err := t.Env.Replica()
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, tokenCommit)
	defer cancel()
	err = t.store(ctx, t.Env.RecordLog(replica), hashOf(configured), successor)
	if err != nil {
		t.Env.Log.Warn("a channel's new refresh token was not stored; its next message tries again", "err", err)
	}
	return err == nil
}

func (t Tokens) store(ctx context.Context, log record.Log, of, successor string) error {
	sealed, err := t.Keys.Seal(successor)
	if err != nil {
		return err
	}
	for {
		b, err := record.Begin(ctx, log, string(replacedTokens))
		if err != nil {
			return err
		}
		all, err := replacedTokens.Scan(ctx, log, record.Range{})
		if err != nil {
			return err
		}
		for _, old := range all {
			if old.Of != of && t.Env.Expiry().Sub(old.At) > tokenLife {
				replacedTokens.Delete(&b, old.Of)
			}
		}
		if err := replacedTokens.Put(&b, of, replacedToken{of, resource.Secret(sealed.Reveal()), t.Env.Now().UTC()}); err != nil {
			return err
		}
		err = log.Write(ctx, b)
		if futago.CodeOf(err) != futago.CodeConflict {
			return err
		}
	}
}
