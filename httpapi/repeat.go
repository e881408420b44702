package httpapi

import (
	"cmp"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"encoding/json"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/fact/operationfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

// Most operations record the use of their key with their log entry. These are the others.
var (
	// claimedBefore act outside the log, so they take their key first.
	claimedBefore = []string{"test-channel", "test-draft-channel", "drill-fence"}
	// claimedAfter can safely continue after an interruption. Once they have succeeded, a repetition only gets their reply.
	claimedAfter = []string{
		"purge-events", "delete-series", "create-call-url", "confirm-clock", "end-safe-mode", "confirm-fence", "put-third-vote", "rotate-secret-key",
		"create-agent-token", "end-oidc-session", "start-scan", "stop-scan",
	}
	// withoutLeader must work while no manager leads.
	withoutLeader = []string{"confirm-clock", "confirm-fence", "put-third-vote", "purge-events"}
	// severalSteps have no reply, but may be incomplete after their first entry.
	severalSteps = []string{"operate-alerts", "stop-runs", "replay"}
)

// replyPatience is how long a successful request waits for the log to record its reply.
const replyPatience = 2 * time.Second

// keyTurns lets the requests with one key run one after another.
type keyTurns struct {
	// taken has a channel for each key in use, which is closed when its request ends.
	taken sync.Map
}

func (t *keyTurns) take(ctx context.Context, key command.ID) (done func(), _ error) {
	own := make(chan struct{})
	for {
		holder, isTaken := t.taken.LoadOrStore(key, own)
		if !isTaken {
			return func() {
				t.taken.Delete(key)
				close(own)
			}, nil
		}
		ended, _ := holder.(chan struct{})
		select {
		case <-ended:
		case <-ctx.Done():
			return nil, operationfact.FirstWasInterrupted.Error(futago.CodeUnknown)
		}
	}
}

// withKey makes a key name one request of an operation.
func (a *API) withKey(op *huma.Operation, output reflect.Type, f handler) handler {
	id := op.OperationID
	isOutside := slices.Contains(claimedBefore, id) || slices.Contains(claimedAfter, id)
	saysNothing := output.NumField() == 0 && !reportsEffect(op) && !isAwaitable(op) && !slices.Contains(severalSteps, id)
	return func(ctx context.Context, in reflect.Value) (reflect.Value, error) {
		k := keyOf(ctx)
		if k == nil || k.dryRun {
			return f(ctx, in)
		}
		done, err := a.keys.take(ctx, k.claim.Key)
		if err != nil {
			return reflect.Value{}, err
		}
		defer done()
		first, err := a.o.Services.Cluster.Claimed(ctx, k.claim.Key, !slices.Contains(withoutLeader, id))
		if err != nil {
			return reflect.Value{}, err
		}
		if first != nil && first.Request != k.claim.Request {
			return reflect.Value{}, operationfact.KeyIsTaken.Error(futago.CodeInvalid)
		}
		if first != nil {
			k.claim, k.repeated = *first, true
		}
		switch {
		case isOutside && k.claim.Reply != nil:
			return k.openReply(output)
		case k.repeated && slices.Contains(claimedBefore, id):
			return reflect.Value{}, operationfact.FirstWasInterrupted.Error(futago.CodeConflict)
		case isOutside:
			return a.runOutside(ctx, id, func() (reflect.Value, error) { return f(ctx, in) })
		case k.repeated && saysNothing:
			return reflect.Zero(reflect.PointerTo(output)), nil
		}
		return f(ctx, in)
	}
}

// recordedReply is the reply of an operation that acts outside the log.
type recordedReply struct {
	Output json.RawMessage `json:"output,omitempty"`
	// Failure is why a test message was not delivered.
	Failure string `json:"failure,omitempty"`
}

// runOutside runs an operation of claimedBefore or claimedAfter, and records its reply.
func (a *API) runOutside(ctx context.Context, id string, run func() (reflect.Value, error)) (reflect.Value, error) {
	cluster, who := a.o.Services.Cluster, a.actor(ctx)
	claimsFirst := slices.Contains(claimedBefore, id)
	if claimsFirst {
		if err := cluster.RecordClaim(ctx, who); err != nil {
			return reflect.Value{}, err
		}
	}
	out, err := run()
	var reply recordedReply
	var unrecorded error
	switch {
	case err == nil:
		reply.Output, unrecorded = json.Marshal(out.Interface())
	case isFailedTest(id, err):
		reply.Failure = err.Error()
	case claimsFirst && futago.CodeOf(err) != futago.CodeUnknown:
		who = who.Releasing()
	default:
		return out, err
	}
	leader, _ := cluster.Leader()
	if unrecorded == nil && leader != "" {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), replyPatience)
		defer cancel()
		who.Claim.Reply, unrecorded = keyOf(ctx).sealReply(reply)
		unrecorded = cmp.Or(unrecorded, cluster.RecordClaim(ctx, who))
	}
	if unrecorded != nil {
		a.log.Warn("a repetition of this request will not get its reply", "operation", id, "err", unrecorded)
	}
	return out, err
}

// replyCipher keeps recorded replies secret, because one may have a call URL.
func (k *requestKey) replyCipher() (cipher.AEAD, error) {
	block, err := aes.NewCipher(k.secret)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

func (k *requestKey) sealReply(reply recordedReply) ([]byte, error) {
	text, errText := json.Marshal(reply)
	aead, errCipher := k.replyCipher()
	if err := cmp.Or(errText, errCipher); err != nil {
		return nil, err
	}
	return aead.Seal(nil, nil, text, nil), nil
}

// openReply returns what the first request has returned.
func (k *requestKey) openReply(output reflect.Type) (reflect.Value, error) {
	out := reflect.New(output)
	aead, err := k.replyCipher()
	if err != nil {
		return out, err
	}
	text, err := aead.Open(nil, nil, k.claim.Reply, nil)
	if err != nil {
		return out, err
	}
	var reply recordedReply
	if err := json.Unmarshal(text, &reply); err != nil {
		return out, err
	}
	if reply.Failure != "" {
		return out, futago.Errorf(futago.CodeConflict, "%s", reply.Failure)
	}
	return out, json.Unmarshal(reply.Output, out.Interface())
}
