package nodehost

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"encoding/json"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/agent"
	"github.com/futago/futago/agent/identity"
	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/sleep"
)

// failurePause limits the rate of failed requests, because hundreds of nodes may be waiting for one election.
const failurePause = 150 * time.Millisecond

// route reaches the managers' API as the host's agent does. It implements [groupdef.Route].
type route struct {
	agent   config.Agent
	machine string

	mu    sync.Mutex // guards the fields below
	id    *identity.Identity
	up    *uplink.Uplink
	lease time.Duration
	// named is a leader's address that a standby has given, and that the agent's list lacks.
	named string
	// known is the digest of the last report that was answered.
	known string
	// refusal is the leader's reason for refusing this host, until it answers.
	refusal error
}

// reload adopts the agent's identity and its list of managers, if either has changed.
func (r *route) reload() error {
	id, up, err := agent.Connect(r.agent)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	sameCertificate := r.id != nil && id.ID() == r.id.ID() && id.Until().Equal(r.id.Until())
	if sameCertificate {
		r.up.SetManagers(up.Managers())
		return nil
	}
	r.id, r.up = id, up // the old connections close once they are idle
	return nil
}

func (r *route) certificate() (*tls.Certificate, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.id.TLS().GetClientCertificate(nil)
}

func (r *route) uplink() *uplink.Uplink {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.up
}

func (r *route) Managers() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := r.up.Managers()
	if r.named == "" || slices.Contains(all, r.named) {
		return all
	}
	return append(slices.Clone(all), r.named)
}

func (r *route) Lease() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.lease
}

func (r *route) Close() { r.uplink().Close() }

func (r *route) Ask(ctx context.Context, manager string, report *futago.GroupReport) groupdef.Reply {
	body, err := json.Marshal(report)
	if err != nil {
		return groupdef.Reply{Err: err}
	}
	in := groupdef.NodeReport{Host: report.Host, Machine: r.machine, Digest: digest(body)}
	r.mu.Lock()
	if in.Digest != r.known || report.Seen == groupdef.Unpaired {
		in.Report = report
	}
	r.mu.Unlock()
	reply := r.send(ctx, manager, in)
	if in.Report == nil && futago.CodeOf(reply.Err) == futago.CodeNotFound {
		in.Report = report
		reply = r.send(ctx, manager, in)
	}
	if reply.Err != nil && !reply.Refused {
		sleep.For(ctx, failurePause)
	}
	return reply
}

// send makes one request. It follows a standby only to an address in the agent's list. Any other
// joins the end of that list, because NAT or a balancer may put it out of reach.
func (r *route) send(ctx context.Context, manager string, in groupdef.NodeReport) (reply groupdef.Reply) {
	up := r.uplink()
	reply.Leader, reply.Err = up.TryAt(ctx, manager, groupdef.ReportPath, in, &reply.Orders, 0)
	r.mu.Lock()
	defer r.mu.Unlock()
	switch code := futago.CodeOf(reply.Err); {
	case reply.Err == nil:
		r.known, r.refusal = in.Digest, nil
		r.lease = cmp.Or(reply.Orders.Lease.D(), r.lease)
		up.Lead(manager)
	case code == futago.CodeForbidden, code == futago.CodeUnauthorized:
		r.refusal = reply.Err
	case reply.Leader != "":
		r.named = reply.Leader
		reply.Refused = slices.Contains(up.Managers(), reply.Leader)
		up.Close() // a balancer may send the next connection to the leader
	}
	return reply
}

// explain returns the leader's refusal of this host in place of a general error, if there is one.
func (r *route) explain(err error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return cmp.Or(r.refusal, err)
}

func digest(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:16])
}

// machineID identifies the hardware or the VM by its SMBIOS UUID, which a hypervisor changes in a clone.
func machineID() string {
	uuid, err := os.ReadFile("/sys/class/dmi/id/product_uuid")
	if err != nil {
		return ""
	}
	return digest(bytes.ToLower(uuid))
}
