package packaging

import (
	"context"
	"crypto/rand"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
)

// dockerToldWithin covers the half minute for which a container must run after a fault.
const dockerToldWithin = 90 * time.Second

// dockerEngine runs Docker again whenever it exits. It has its own processes and mounts, and leaves the firewall alone.
const dockerEngine = `
	mount -t tmpfs run /run
	mount -t tmpfs opt /opt
	mkdir docker && mount -t tmpfs docker docker
	while :; do
		dockerd --config-file "$PWD/daemon.json" --data-root "$PWD/docker" -H "$DOCKER_HOST" --storage-driver vfs \
			--bridge none --iptables=false --ip-forward=false --cgroup-parent "/$GROUP" --shutdown-timeout 5
	done
`

const dockerPrelude = `
	# A service ignores SIGTERM, as the first process of a container does by default. It exits with 3 once it has /crash.
	loop='until [ -e /crash ]; do read -t 1 <>/gate; [ ! -e /leak ] || while :; do x=$x$x.; done; done; rm /crash; exit 3'
	run() { docker run -d --network none --stop-timeout 1 --ulimit nofile=1024 --name "$@" >/dev/null; }
	service() { run "$@" --health-cmd 'test ! -e /sick' --health-interval 5s --health-retries 1 box sh -c "${START-}$loop"; }
	task() { run queue.1.$1 --label com.docker.swarm.task.id=$1 --label com.docker.swarm.service.name=queue "${@:2}"; }
	engine() { pgrep -x dockerd -P "$(pgrep -P "$(cat engine.pid)")"; }
	restart_engine() { local old=$(engine); kill -$1 $old; await test ! -e /proc/$old; await docker ps; }
	healthy() { test "$(m monitor status --on srv | grep -c ' ok .*container .* is running')" = $1; }
`

const twentyContainers = `
	await docker ps
	mkdir -p box/bin && cp "$BUSYBOX" box/bin && mkfifo box/gate
	for name in sh test rm touch sleep false true; do ln -s busybox box/bin/$name; done
	tar -C box -c . | docker import - box
	ordinary='stopped removed updated restarted sick crashes replaced misbuilt missed resolved plain'
	lasting=$(echo web-{1..5} loops)
	for name in $ordinary $lasting leaks vanishes polite; do run $name box sleep 1d; done

	: they have run for years, so the test need not wait for ten minutes
	old=$(engine)
	sed -Ei 's/"StartedAt":"[0-9]{4}/"StartedAt":"2020/' /proc/$old/root/$PWD/docker/containers/*/config.v2.json
	restart_engine KILL
	sed -i s/true/false/ daemon.json && kill -HUP $(engine)

	m channel set - <<<"{name: ops, webhook: {url: 'http://$INBOX/'}}"
	m route set - <<<'{name: all, channels: [ops], group_wait: 1s}'
	m monitor set - <<<"{name: containers, on: srv, containers: {socket: $PWD/docker.sock}, every: 5s, confirm: 3}"
	await healthy 20

	: a deployment removes them all, and creates them again
	docker stop $(docker ps -q) && docker rm $(docker ps -aq)
	for name in $ordinary; do service $name; done
	for name in $lasting; do service $name --restart always; done
	service leaks --memory 16m --memory-swap 16m
	service vanishes --rm
	START='trap "exit 0" TERM; ' service polite
	await healthy 20
	await says 'web-1 .*cpu_percent.*memory_bytes' m monitor status --on srv
`

const plannedWork = `
	docker stop stopped
	docker rm -f removed
	docker stop updated && docker rm updated && sleep 3 && service updated --restart always
	for _ in 1 2 3; do
		docker restart restarted
		not docker run --rm --network none --ulimit nofile=1024 --name job box false
	done
	run failed-job box false
	task a box sh -c "$loop" && docker exec queue.1.a touch /crash && docker wait queue.1.a
	task b --restart always box sh -c "$loop"
	await healthy 19
`

const containerFaults = `
	docker exec sick touch /sick
	for name in crashes vanishes resolved; do docker exec $name touch /crash; done
	docker exec leaks touch /leak || true # it may die with the container
	docker rm -f replaced && run replaced box false
	docker stop misbuilt && docker rm misbuilt && not run misbuilt box /missing
`

const containerRepairs = `
	docker rm sick && service sick --restart always
	docker rm crashes && run crashes box sh -c 'sleep 6; exit 1' && docker wait crashes
	for name in crashes leaks replaced misbuilt; do docker rm $name && service $name --restart always; done
	service vanishes --restart always
	m alert resolve "$(m alerts | grep 'container resolved' | grep -oP '^\d+')"
`

// startDocker runs Debian's Docker on a host. At first, its containers outlive it.
func (s *site) startDocker(host string) {
	unpacked := filepath.Join(s.source, "build/docker")
	if _, err := os.Stat(unpacked + "/usr/sbin/dockerd"); err != nil {
		s.t.Skipf("%v; integration/deps.sh lab unpacks it", err)
	}
	group := "futago-" + strings.ToLower(rand.Text()[:10])
	s.env = append(s.env, "GROUP="+group, "BUSYBOX="+unpacked+"/bin/busybox", "DOCKER_HOST=unix://"+s.Scratch("docker.sock"),
		"PATH="+unpacked+"/usr/bin:"+unpacked+"/usr/sbin:"+os.Getenv("PATH"))
	write(s.t, s.Scratch("daemon.json"), `{"live-restore": true, "deprecated-key-path": "/run/key.json"}`)
	p, err := s.Lab.Host(host).Start(context.WithoutCancel(s.t.Context()), lab.Proc{
		Name: "docker", Path: "unshare", Args: []string{"--pid", "--fork", "--kill-child", "--mount-proc", "bash", "-c", dockerEngine}, Env: s.env,
	})
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() {
		_ = p.Kill9() // it may have failed
		<-p.Done()
		time.Sleep(time.Second) // the kernel ends the containers
		removeGroups(s.t, group)
	})
	write(s.t, s.Scratch("engine.pid"), strconv.Itoa(p.PID()))
}

// TestDocker gives twenty containers their planned work and their faults. Each fault
// is one message and one recovery, and planned work is none. Swarm's tasks are imitated.
func TestDocker(t *testing.T) {
	t.Parallel()
	needContainers(t)
	s := newSite(t, "srv")
	l, err := s.Lab.Host("w").Listen(t.Context(), "tcp", ":8080")
	if err != nil {
		t.Fatal(err)
	}
	box := newInbox(t, l)
	s.env = append(s.env, "INBOX="+s.Lab.Host("w").AddrPort(8080).String())
	do := func(script string) { s.on("a", dockerPrelude+script) }
	s.startDocker("srv")
	do("m node set srv --host srv --address " + s.Lab.Addr("srv").String())
	s.Enrol("srv", nil, "srv")
	s.Start("srv")
	do(twentyContainers)
	do(plannedWork)
	box.expect(0)

	do(containerFaults)
	box.expect(dockerToldWithin,
		`^critical .*\[sick\].*fails its health check`, `^critical .*\[crashes\].*exit code 3`, `^critical .*\[vanishes\].*exit code 3`,
		`^critical .*\[resolved\].*exit code 3`, `^critical .*\[leaks\].*lack of memory`, `^critical .*\[replaced\].*exit code 1`,
		`^critical .*\[misbuilt\].*cannot start.*/missing`)

	// The engine forgets its events with a restart, so the agent misses one stop for good.
	do("docker stop sick")
	if err := s.Process("srv").Terminate(); err != nil {
		t.Fatal(err)
	}
	<-s.Process("srv").Done()
	do("docker stop missed; restart_engine TERM; docker start plain polite restarted")
	s.Start("srv")
	box.expect(dockerToldWithin, `^warning .*\[missed\].*cause is unknown`)
	do(containerRepairs + "docker start missed")
	box.expect(dockerToldWithin, `^(ok|removed) .*\[resolved\]`,
		`^ok .*\[sick\]`, `^ok .*\[crashes\]`, `^ok .*\[vanishes\]`, `^ok .*\[leaks\]`, `^ok .*\[replaced\]`, `^ok .*\[misbuilt\]`, `^ok .*\[missed\]`)

	do("docker stop missed restarted; restart_engine TERM")
	box.expect(dockerToldWithin, `^critical .*\[plain\].*since Docker restarted`, `^critical .*\[polite\].*since Docker restarted`)
	do(`
		docker start plain polite
		for _ in 1 2 3; do await docker exec loops touch /crash; sleep 3; done
		docker rm -f queue.1.b
		for id in c d e; do task $id box sh -c 'sleep 1; exit 1'; docker wait queue.1.$id; done`)
	box.expect(dockerToldWithin, `^ok .*\[plain\]`, `^ok .*\[polite\]`, `^critical .*\[loops\].*keeps restarting`, `^critical .*\[queue.1\].*keeps restarting`)
	do(`not says 'stopped|removed|resolved|missed|job' m monitor status --on srv`)
	box.expect(0)
}
