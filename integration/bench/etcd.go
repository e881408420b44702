package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/futago/futago/integration/report"
	"github.com/futago/futago/internal/client"
)

const (
	// sideBySideRuns alternate between Futago and a peer; the median counts.
	sideBySideRuns = 3
	writeClients   = 64
)

// etcdRun is one measurement of each product.
type etcdRun struct {
	Futago *writeResult `json:"futago"`
	Etcd   *writeResult `json:"etcd"`
}

func (r etcdRun) ratio() float64 { return r.Futago.Rate / r.Etcd.Rate }

func suiteEtcd(ctx context.Context, o *options) error {
	if _, err := exec.LookPath("etcd"); err != nil {
		fmt.Fprintln(os.Stderr, "bench: skipped, because etcd is not installed (apt-get install etcd-server)")
		return nil //nolint:nilerr // the peer is optional
	}
	runs := make([]etcdRun, sideBySideRuns)
	for i := range runs {
		var err1, err2 error
		runs[i].Futago, err1 = measureTokens(ctx, o)
		runs[i].Etcd, err2 = measureEtcd(ctx, filepath.Join(o.dir, "etcd"))
		if err := errors.Join(err1, err2); err != nil {
			return err
		}
		fmt.Fprintf(os.Stderr, "bench: Futago %.0f writes/s, etcd %.0f\n", runs[i].Futago.Rate, runs[i].Etcd.Rate)
	}
	return save(ctx, o, "etcd", runs)
}

// measureTokens creates API tokens on a new cluster.
func measureTokens(ctx context.Context, o *options) (*writeResult, error) {
	var r *writeResult
	err := withLeader(ctx, o, func(c *testCluster, api *client.Client) {
		if o.profile != "" {
			go c.profileAll(ctx, o.profile, load{Name: "tokens", seconds: writeSeconds})
		}
		r = measureWrites(ctx, "Futago", "", writeClients, tokenWrite(api))
	})
	if err != nil {
		return nil, err
	}
	return checked(r)
}

func checked(r *writeResult) (*writeResult, error) {
	if r.Failed > 0 || r.Writes == 0 {
		return nil, fmt.Errorf("%s: %d writes succeeded and %d failed: %s", r.Name, r.Writes, r.Failed, r.Problem)
	}
	return r, nil
}

// measureEtcd puts values of a token's size through the JSON gateway of a new cluster's leader.
func measureEtcd(ctx context.Context, dir string) (*writeResult, error) {
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return nil, err
	}
	hosts := []string{"127.0.0.25", "127.0.0.26", "127.0.0.27"}
	var members []string
	for _, h := range hosts {
		members = append(members, h+"=http://"+h+":12380")
	}
	for _, h := range hosts {
		peers, clients := "http://"+h+":12380", "http://"+h+":12379"
		p, err := startProcess(ctx, filepath.Join(dir, h+".log"), "etcd", "--name", h, "--data-dir", filepath.Join(dir, h),
			"--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers, "--listen-client-urls", clients,
			"--advertise-client-urls", clients, "--initial-cluster", strings.Join(members, ","))
		if err != nil {
			return nil, err
		}
		defer p.stop(syscall.SIGKILL)
	}
	gateway := etcdGateway{&http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: writeClients}}}
	defer gateway.CloseIdleConnections()
	var leader string
	err := eventually(ctx, 30*time.Second, func() error {
		if i := slices.IndexFunc(hosts, func(h string) bool { return gateway.leads(ctx, h) }); i >= 0 {
			leader = hosts[i]
			return nil
		}
		return errors.New("etcd has no leader")
	})
	if err != nil {
		return nil, err
	}
	value := bytes.Repeat([]byte("x"), 200)
	return checked(measureWrites(ctx, "etcd", "", writeClients, func(ctx context.Context) error {
		_, err := gateway.post(ctx, leader, "kv/put", map[string][]byte{"key": []byte(newKey()), "value": value})
		return err
	}))
}

type etcdGateway struct{ *http.Client }

func (g etcdGateway) post(ctx context.Context, host, method string, fields map[string][]byte) ([]byte, error) {
	body, err := json.Marshal(fields)
	if err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+host+":12379/v3/"+method, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	res, err := g.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	if body, err = io.ReadAll(res.Body); err == nil && res.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", res.Status, body)
	}
	return body, err
}

func (g etcdGateway) leads(ctx context.Context, host string) bool {
	var status struct {
		Header struct {
			Member string `json:"member_id"`
		} `json:"header"`
		Leader string `json:"leader"`
	}
	body, err := g.post(ctx, host, "maintenance/status", map[string][]byte{})
	return err == nil && json.Unmarshal(body, &status) == nil && status.Leader != "" && status.Leader == status.Header.Member
}

func renderEtcd(b *bytes.Buffer, o *options) error {
	s, err := report.Read[[]etcdRun](o.out, "etcd")
	if err != nil || s == nil {
		return err
	}
	b.WriteString(s.Heading("REST writes beside etcd"))
	b.WriteString("| Futago: writes /s | p50 / p99 ms | etcd: writes /s | p50 / p99 ms | ratio |\n|---|---|---|---|---|\n")
	for _, r := range s.Results {
		fmt.Fprintf(b, "| %.0f | %.1f / %.1f | %.0f | %.1f / %.1f | %.2f |\n", r.Futago.Rate, r.Futago.P50, r.Futago.P99, r.Etcd.Rate, r.Etcd.P50, r.Etcd.P99, r.ratio())
	}
	fmt.Fprintf(b, "\nMedian ratio: %.2f.\n\n", median(s.Results, etcdRun.ratio))
	return nil
}

func median[T any](runs []T, value func(T) float64) float64 {
	sorted := slices.SortedFunc(slices.Values(runs), func(a, b T) int { return cmp.Compare(value(a), value(b)) })
	return value(sorted[len(sorted)/2])
}
