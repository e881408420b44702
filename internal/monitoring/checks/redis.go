package checks

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/monitoring"
)

// maxRedisReply is far above the size of INFO's default sections.
const maxRedisReply = 1 << 20

// redisError is an error reply.
type redisError string

func (e redisError) Error() string { return string(e) }

func (e redisError) code() string {
	code, _, _ := strings.Cut(string(e), " ")
	return code
}

var errNotRedis = errors.New("it does not answer as Redis does")

func newRedis(c *monitoring.Redis, host string, port uint16) monitoring.Checker {
	server := "redis at " + cmp.Or(c.Socket, net.JoinHostPort(host, strconv.Itoa(int(port))))
	var previous redisState
	return func(ctx context.Context) monitoring.Result {
		start := time.Now()
		info, err := redisInfo(ctx, c, host, port)
		if reply, answered := errors.AsType[redisError](err); answered {
			return redisRefusal(server, cmp.Or(c.User, "default"), string(reply))
		}
		if err != nil {
			err = fmt.Errorf("cannot read the state of %s: %w", server, cmp.Or(ctx.Err(), err))
			return serverFailure(server, time.Since(start), err).WithoutSession(monitoring.Unreached)
		}
		state := parseRedisInfo(info)
		r := state.result(server, latency(start), previous)
		previous = redisState{redisRefusals: state[redisRefusals]}
		return r
	}
}

func redisRefusal(server, user, reply string) monitoring.Result {
	item := monitoring.Item{Outcome: monitoring.NoData, SignIn: monitoring.Denied, Detail: reply}
	switch redisError(reply).code() {
	case "NOAUTH":
		return monitoring.Result{item.Saying(alertfact.PasswordNeeded.New(server))}
	case "WRONGPASS", "NOPERM":
		return monitoring.Result{item.Saying(alertfact.SignInRejected.New(server, user, ""))}
	}
	item = monitoring.Item{Outcome: monitoring.Failed, SignIn: monitoring.Unreached}
	return monitoring.Result{item.Saying(alertfact.ClientRefused.New(server, monitoring.OneLine(reply, maxCell)))}
}

func redisInfo(ctx context.Context, c *monitoring.Redis, host string, port uint16) (string, error) {
	network, address := "tcp", net.JoinHostPort(host, strconv.Itoa(int(port)))
	if c.Socket != "" {
		network, address = "unix", c.Socket
	}
	plain, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return "", err
	}
	defer plain.Close()
	defer context.AfterFunc(ctx, func() { _ = plain.SetDeadline(time.Unix(1, 0)) })()
	conn := plain
	if c.TLS {
		conn = tls.Client(plain, c.Config(host))
	}
	replies := bufio.NewReader(conn)
	var authFailure error
	if c.Password != "" {
		command := []string{"AUTH", string(c.Password)}
		if c.User != "" {
			command = []string{"AUTH", c.User, string(c.Password)}
		}
		_, authFailure = redisCall(conn, replies, command...)
	}
	// A server without a password refuses AUTH, and answers all the same.
	info, err := redisCall(conn, replies, "INFO")
	refusal, refused := errors.AsType[redisError](authFailure)
	if reply, _ := errors.AsType[redisError](err); refused && refusal.code() == "ERR" && reply.code() == "NOAUTH" {
		return "", "WRONGPASS " + refusal // Redis 5 has no such code
	}
	if err != nil {
		return "", cmp.Or(authFailure, err)
	}
	if parseRedisInfo(info)["cluster_enabled"] != "1" {
		return info, nil
	}
	cluster, err := redisCall(conn, replies, "CLUSTER", "INFO")
	if _, answered := errors.AsType[redisError](err); answered { // only the cluster's item has no data then
		return info, nil
	}
	return info + "\n" + cluster, err
}

func redisCall(to io.Writer, replies *bufio.Reader, command ...string) (string, error) {
	request := fmt.Appendf(nil, "*%d\r\n", len(command))
	for _, word := range command {
		request = fmt.Appendf(request, "$%d\r\n%s\r\n", len(word), word)
	}
	_, unsent := to.Write(request) // a full server has replied and closed already
	reply, err := readRedisReply(replies)
	if _, answered := errors.AsType[redisError](err); answered {
		return "", err
	}
	return reply, cmp.Or(unsent, err)
}

// readRedisReply reads a simple string, an error or a bulk string.
func readRedisReply(r *bufio.Reader) (string, error) {
	line, err := r.ReadSlice('\n')
	if errors.Is(err, bufio.ErrBufferFull) {
		return "", errNotRedis
	} else if err != nil {
		return "", err
	}
	text := strings.TrimSpace(string(line[1:]))
	size, err := strconv.Atoi(text)
	switch {
	case line[0] == '+':
		return text, nil
	case line[0] == '-':
		return "", redisError(text)
	case line[0] != '$' || err != nil || size < 0 || size > maxRedisReply:
		return "", errNotRedis
	}
	body := make([]byte, size+len("\r\n"))
	_, err = io.ReadFull(r, body)
	return string(body[:size]), err
}

// redisState has the fields of INFO.
type redisState map[string]string

func parseRedisInfo(info string) redisState {
	state := redisState{}
	for line := range strings.Lines(info) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		state[name] = value
	}
	return state
}

func (s redisState) number(name string) float64 {
	v, _ := monitoring.ParseNumber(s[name])
	return v
}

func (s redisState) result(server string, item monitoring.Item, previous redisState) monitoring.Result {
	if s["used_memory"] == "" {
		return monitoring.Unknown(server + ": " + errNotRedis.Error())
	}
	if s["loading"] == "1" {
		return monitoring.Result{monitoring.Item{Outcome: monitoring.Failed}.Saying(alertfact.RedisLoading.New(server))}
	}
	item = item.With("memory_bytes", s.number("used_memory"))
	if s["connected_clients"] != "" {
		item = item.With("clients", s.number("connected_clients"))
	}
	// A cache that evicts keys is meant to be full.
	if s.number("maxmemory") > 0 && s["maxmemory_policy"] == "noeviction" {
		item = item.With("used_percent", s.usedPercent())
	}
	r := monitoring.Result{item}
	if s["rdb_last_bgsave_status"] != "" { // proxies and hosted servers may leave out that section
		r = append(r, s.save())
	}
	if s["cluster_enabled"] == "1" {
		r = append(r, s.cluster())
	}
	if s["master_link_status"] != "" {
		r = append(r, s.master())
	} else if s.number("maxmemory") > 0 || s[redisGoodReplicas] != "" {
		r = append(r, s.writes(previous))
	}
	return r
}

func (s redisState) usedPercent() float64 {
	return 100 * (s.number("used_memory") - s.number("mem_not_counted_for_evict")) / s.number("maxmemory")
}

const (
	// redisRefusals counts the commands that were refused for memory, from Redis 6.2.
	redisRefusals = "errorstat_OOM"
	// redisGoodReplicas is reported only with min-replicas-to-write, and redisNoReplicas counts the refusals for that.
	redisGoodReplicas = "min_slaves_good_slaves"
	redisNoReplicas   = "errorstat_NOREPLICAS"
	// redisNearlyFull is a percentage of maxmemory. A full server falls a little below its limit when clients leave.
	redisNearlyFull = 98
)

// writes judges whether a master accepts writes, if it has a memory limit or needs replicas.
func (s redisState) writes(previous redisState) monitoring.Item {
	item := monitoring.Item{Key: monitoring.RedisWritesKey}
	missesReplicas := previous != nil && s[redisNoReplicas] != "" && previous[redisNoReplicas] != s[redisNoReplicas]
	if s[redisGoodReplicas] == "0" || missesReplicas {
		item.Outcome = monitoring.Failed
		return item.Saying(alertfact.RedisLacksReplicas.New())
	}
	if s.number("maxmemory") == 0 {
		return item.Saying(alertfact.RedisAcceptsWrites.New())
	}
	hasRefused := s[redisRefusals] != ""
	refusesNow := hasRefused && previous != nil && previous[redisRefusals] != s[redisRefusals]
	isFull := s.usedPercent() > 100 || hasRefused && s.usedPercent() >= redisNearlyFull
	if refusesNow || isFull && !s.canEvict() {
		item.Outcome = monitoring.Failed
		return item.Saying(alertfact.RedisRefusesWrites.New(s["maxmemory_policy"]))
	}
	return item.Saying(alertfact.RedisAcceptsWrites.New())
}

// canEvict reports whether the policy finds keys to evict. A volatile one takes only keys that expire.
func (s redisState) canEvict() bool {
	policy := s["maxmemory_policy"]
	if !strings.HasPrefix(policy, "volatile-") {
		return policy != "noeviction"
	}
	for name, keyspace := range s {
		if strings.HasPrefix(name, "db") && strings.Contains(keyspace, ",expires=") && !strings.Contains(keyspace, ",expires=0,") {
			return true
		}
	}
	return false
}

func (s redisState) save() monitoring.Item {
	item := monitoring.Item{Key: monitoring.RedisSaveKey}
	appendFailed := s["aof_enabled"] == "1" && (s["aof_last_write_status"] == "err" || s["aof_last_bgrewrite_status"] == "err")
	if s["rdb_last_bgsave_status"] != "err" && !appendFailed {
		return item.Saying(alertfact.RedisSaves.New())
	}
	item.Outcome = monitoring.Failed
	return item.Saying(alertfact.RedisSaveFailed.New())
}

// cluster judges the fields of CLUSTER INFO. Without cluster-require-full-coverage, the state is ok while slots are not served.
func (s redisState) cluster() monitoring.Item {
	const slots = 16384
	item := monitoring.Item{Key: monitoring.RedisClusterKey}
	unserved := slots - s.number("cluster_slots_assigned") + s.number("cluster_slots_fail")
	switch {
	case s["cluster_state"] == "":
		item.Outcome = monitoring.NoData
		return item.Saying(alertfact.RedisClusterUnread.New())
	case s["cluster_state"] != "ok" || unserved > 0:
		item.Outcome = monitoring.Failed
		return item.Saying(alertfact.RedisClusterDown.New(s["cluster_state"], int(unserved)))
	}
	return item.Saying(alertfact.RedisClusterServes.New())
}

func (s redisState) master() monitoring.Item {
	item, master := monitoring.Item{Key: monitoring.RedisMasterKey}, net.JoinHostPort(s["master_host"], s["master_port"])
	switch {
	case s["master_link_status"] == "up":
		return item.Saying(alertfact.RedisReplicates.New(master))
	case s["master_sync_in_progress"] == "1":
		item.Outcome = monitoring.Degraded
		return item.Saying(alertfact.RedisSynchronising.New(master))
	}
	item.Outcome = monitoring.Failed
	return item.Saying(alertfact.RedisMasterLost.New(master))
}
