package manager_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/integration/simagent"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
)

// The jobs early, late and search use no secret, but print those of their session.
func TestJobPrintsSecretsOfItsSession(t *testing.T) {
	t.Parallel()
	s, ctx := newSite(t, member.ThirdVoteRegister), t.Context()
	s.start(futago.MemberA)
	at, address := s.leader(futago.MemberA), netip.MustParseAddr("192.0.2.1")
	s.must(s.putNode(at, futago.Node{ID: "web1", Platform: futago.PlatformLinux, HostNames: []string{"web1"}, Addresses: []netip.Addr{address}}))
	agent, err := simagent.Enrol(ctx, s.agentToken(at, map[string]any{}), "web1")
	s.must(err)
	defer agent.Close()
	s.set(at, `{id: u, variables: [{name: PW, type: secret, value: of-the-unit}, {name: TOKEN, type: secret, job: login, pattern: 'is (\S+)'},
		{name: SEEN, job: search, pattern: 'of-the-(\w+)'}], jobs: [
		{id: early, on: web1, run: {command: x}},
		{id: login, on: web1, when: {job: early}, repeat: {times: 2, until: [normal], interval: 1s}, run: {command: x, env: {DB_PASSWORD: in-the-env}}},
		{id: late, on: web1, when: {job: login}, run: {command: x}},
		{id: search, on: web1, when: {job: late}, run: {command: x}},
		{id: use, on: web1, when: {job: search}, run: {command: x, env: {GOT: '{{SEEN}}'}}}]}`)
	s.startSession(at, httpapi.NewSession{Unit: "u"})

	begin := func(job string) (order futago.RunOrder) {
		s.eventually("the order of "+job, func() error {
			orders, err := agent.Poll(ctx, address, 50*time.Millisecond)
			for _, topic := range orders.Topics {
				if topic.Run != nil && topic.Run.Job == job {
					order = *topic.Run
					return nil
				}
			}
			return fmt.Errorf("got %+v, %w", orders.Topics, err)
		})
		s.must(agent.Call(ctx, "/agent/v1/runs/start", futago.RunStart{Run: order.Run, Facility: "web1", Request: "r", Instance: agent.ID}, &futago.RunGrant{}))
		return order
	}
	end := func(order futago.RunOrder, code int, stdout string, found map[string]string) {
		s.must(agent.Call(ctx, "/agent/v1/runs/end", futago.RunResult{
			Run: order.Run, Facility: "web1", Request: "r", End: futago.RunExited, ExitCode: code,
			Stdout: futago.Output{Size: uint64(len(stdout)), Tail: []byte(stdout)}, Captured: found, WholeValues: found != nil,
		}, nil))
	}
	const printed, masked = "of-the-unit token-1 token-2 in-the-env.", "*********** ******* ******* **********."
	early := begin("early")
	end(early, 0, printed, nil)
	end(begin("login"), 1, "", map[string]string{"TOKEN": "token-1"})
	end(begin("login"), 0, "", map[string]string{"TOKEN": "token-2"})

	late := begin("late")
	if sent, _ := json.Marshal(late); strings.Contains(string(sent), "of-the-unit") || strings.Contains(string(sent), "token-") {
		t.Errorf("the agent gets secrets that it does not need: %s", sent)
	}
	followed := make(chan string, 1)
	go func() {
		var text bytes.Buffer
		err := s.client(at, func(c *client.Client) error {
			return c.FollowRun(ctx, late.Run, futago.OutputPlace{Stdout: 1}, func(n futago.RunNews) error {
				if n.Part != nil {
					text.Write(n.Part.Data)
				}
				return nil
			})
		})
		followed <- fmt.Sprintf("%s %v", &text, err)
	}()
	s.eventually("the output is asked for", func() error {
		orders, err := agent.Poll(ctx, address, 50*time.Millisecond)
		for _, topic := range orders.Topics {
			if topic.Follow == nil {
				continue
			}
			var parts []futago.OutputPart
			for i := int(topic.Follow.From.Stdout); i < len(printed); i++ {
				parts = append(parts, futago.OutputPart{Run: late.Run, Stream: futago.Stdout, Offset: uint64(i), Data: []byte(printed[i : i+1]), Order: topic.Number})
			}
			return agent.Call(ctx, "/agent/v1/runs/output", parts, nil)
		}
		return fmt.Errorf("got %+v, %w", orders.Topics, err)
	})
	end(late, 0, printed, nil)
	if got := <-followed; got != masked[1:]+" <nil>" {
		t.Errorf("a follower gets %q", got)
	}

	search := begin("search")
	end(search, 0, printed, nil) // as an agent that leaves the search to the manager
	if got := begin("use").Env["GOT"]; got != "unit" {
		t.Errorf("the pattern has found %q", got)
	}
	for _, name := range []string{early.Run, late.Run, search.Run} {
		var run futago.Run
		s.must(s.client(at, func(c *client.Client) error {
			return c.Do(ctx, http.MethodGet, client.RunsPath+"/"+name, "", nil, &run)
		}))
		if got := string(run.Result.Stdout.Tail); got != masked {
			t.Errorf("%s shows %q", name, got)
		}
	}
}

func TestSecretsOfOneRoot(t *testing.T) {
	t.Parallel()
	s, ctx := newSite(t, member.ThirdVoteRegister), t.Context()
	s.start(futago.MemberA)
	at, address := s.leader(futago.MemberA), netip.MustParseAddr("192.0.2.1")
	s.awaitReply(at, "/status", newestVersion)
	s.must(s.putNode(at, futago.Node{
		ID: "web1", Platform: futago.PlatformLinux, HostNames: []string{"web1"}, Addresses: []netip.Addr{address},
		Variables: map[string]string{"db_password": "of-the-node"},
	}))
	agent, err := simagent.Enrol(ctx, s.agentToken(at, map[string]any{}), "web1")
	s.must(err)
	defer agent.Close()
	s.set(at, `{id: child, variables: [{name: API_TOKEN, value: of-the-child}], jobs: [{id: write, on: web1, run: {command: x, env: {A: '{{node.db_password}}'}}}]}`)
	s.set(at, `{id: parent, variables: [{name: LINE, job: print, pattern: '(.+)'}], jobs: [
		{id: call, start: {unit: child}},
		{id: print, on: web1, when: {job: call}, run: {command: x}},
		{id: use, on: web1, when: {job: print}, run: {command: x, env: {GOT: '{{LINE}}'}}}]}`)
	session := s.startSession(at, httpapi.NewSession{Unit: "parent"})
	play := func(job, stdout string, found map[string]string) (order futago.RunOrder) {
		s.eventually("the order of "+job, func() error {
			orders, err := agent.Poll(ctx, address, 50*time.Millisecond)
			for _, topic := range orders.Topics {
				if topic.Run != nil && topic.Run.Job == job {
					order = *topic.Run
					return nil
				}
			}
			return fmt.Errorf("got %+v, %w", orders.Topics, err)
		})
		s.must(agent.Call(ctx, "/agent/v1/runs/start", futago.RunStart{Run: order.Run, Facility: "web1", Request: "r", Instance: agent.ID}, &futago.RunGrant{}))
		s.must(agent.Call(ctx, "/agent/v1/runs/end", futago.RunResult{
			Run: order.Run, Facility: "web1", Request: "r", End: futago.RunExited,
			Stdout: futago.Output{Size: uint64(len(stdout)), Tail: []byte(stdout)}, Captured: found, WholeValues: found != nil,
		}, nil))
		return order
	}

	if got := play("write", "", nil).Env["A"]; got != "of-the-node" {
		t.Errorf("the node's variable is %q", got)
	}
	const line = "key of-the-child"
	printed := play("print", line+" of-the-node", map[string]string{"LINE": line})
	if got := play("use", "", nil).Env["GOT"]; got != line {
		t.Errorf("the found value is %q", got)
	}
	s.rest(at, 201, "POST", "/runs", `{"nodes":["web1"],"command":"cat","stdin":"b2YtdGhlLWlucHV0"}`)
	if script := play("", "", nil).Script; !strings.Contains(script, "b2YtdGhlLWlucHV0") {
		t.Errorf("the agent gets no input: %s", script)
	}
	for _, path := range []string{"/sessions/" + session, "/runs", "/runs/" + printed.Run, "/runs/" + printed.Run + "/log", "/nodes/web1", "/jobs/child"} {
		reply, _ := s.rest(at, 200, "GET", path, "")
		for _, secret := range []string{"of-the-", "b2YtdGhl", futago.SealedPrefix} {
			if strings.Contains(reply, secret) {
				t.Errorf("%s has %s: %s", path, secret, reply)
			}
		}
	}
}
