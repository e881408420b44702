package mirrorlab

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

const show = "futago groups show files"

// fileServer is the site of docs/guide/fileserver.md, with a client that keeps writing.
type fileServer struct {
	*site
	client *smbClient
	// kept is the index of the first file that is newer than an accepted loss.
	kept int
}

func TestMirror(t *testing.T) {
	s := &fileServer{site: newSite(t)}
	s.client = &smbClient{host: s.outside}
	s.create()
	go s.client.write(t.Context())
	s.serves()
	s.healthy()
	for _, step := range []struct {
		name string
		run  func()
	}{
		{"move", s.move},
		{"revert", s.standbyIsReverted},
		{"takeover", s.takeoverWithStaleCopy},
		{"takeover-accept", s.takeoverByPoweredOffStandby},
		{"hung-standby", s.standbyDiskHangs},
		{"hung-active", s.activeDiskHangs},
		{"read-only", s.fileSystemIsReadOnly},
		{"full", s.fileSystemIsFull},
		{"verify", s.blocksDiffer},
		{"shutdown-standby", s.standbyShutsDown},
		{"fsck", s.fileSystemIsChecked},
		{"rescue", s.filesAreRescued},
		{"replace-host", s.standbyIsReplaced},
		{"link", s.linkFails},
		{"disk-active", s.activeDiskFails},
		{"disk-active", s.activeDiskFails},
		{"disk-standby", s.standbyDiskFails},
		{"power-active", s.activeLosesPower},
		{"power-active", s.activeLosesPower},
		{"power-standby", s.standbyLosesPower},
		{"last-copy", s.lastCopyReturns},
		{"accept-loss", s.acceptLoss},
		{"last-disk", s.lastDiskFails},
		{"no-leader", s.noLeader},
		{"partition", s.partition},
		{"configuration", s.unsafeConfiguration},
		{"postgresql", s.postgreSQL},
		{"streaming", s.streaming},
		{"grow", s.disksGrow},
	} {
		if *pair != "" && slices.Contains(onlyOnManagers, step.name) {
			continue
		}
		passed := t.Run(step.name, func(t *testing.T) {
			s.t = t
			first, from := len(s.client.files())-1, s.active.id
			step.run()
			s.healthy()
			s.serves()
			t.Logf("from %s to %s: outage %s", from, s.active.id, outage(s.client.files()[first:]))
			s.must(s.client.verify(t.Context(), s.client.files()[max(first, s.kept):]))
		})
		if !passed {
			return
		}
	}
	s.t = t
	s.must(s.client.verify(t.Context(), s.client.files()[s.kept:]))
	t.Logf("%d files were flushed\n%s", len(s.client.files()), s.at(s.cli(s.active), "futago groups why files"))
}

// create follows the guide. Samba gets more time, because the guests are emulated.
func (s *fileServer) create() {
	for _, g := range []*guest{s.active, s.standby} {
		s.at(s.in(g), `modprobe drbd
			futago groups template drbd --mirror data --device /dev/dm-0 --hosts alpha=10.0.0.11,beta=10.0.0.12 >/etc/drbd.d/data.res
			drbdadm create-md data; drbdadm up data; sync`)
	}
	s.at(s.in(s.active), `drbdadm wait-connect data; drbdadm primary --force data; mkfs.ext4 /dev/drbd0; drbdadm secondary data`)
	s.await(s.cli(s.active), `futago groups template samba --pair="`+*pair+`" --address 192.0.2.20/24 --mirror data --directory /srv/files |
		sed 's/interval: 5s/interval: 20s/; s/start_timeout: .*/start_timeout: 1m/' |
		sed '/^resources:/a - {name: script, after: [mirror], exec: {start: ":", stop: "echo $CLP_DISK >/run/disk"}}' |
		futago groups set -`)
	s.await(s.cli(s.active), show, "running on "+s.active.host())
	s.at(s.in(s.active), `chown anna /srv/files; printf 'secret\nsecret\n' | smbpasswd -c /srv/files/.samba/smb.conf -s -a anna; sync`)
}

// serves waits until the client has flushed three more files.
func (s *fileServer) serves() {
	s.t.Helper()
	want := len(s.client.files()) + 3
	for began := time.Now(); len(s.client.files()) < want; time.Sleep(writePause) {
		if time.Since(began) > patience {
			s.fail("the client cannot write")
		}
	}
}

func (s *fileServer) healthy() {
	s.t.Helper()
	s.await(s.cli(s.active), show, "running on "+s.active.host(), "current (Primary, UpToDate, Connected)", "current (Secondary, UpToDate, Connected)")
	s.await(s.cli(s.active), "futago status", "FULL")
}

// degraded waits until the active host serves alone.
func (s *fileServer) degraded() {
	s.t.Helper()
	s.serves()
	s.await(s.cli(s.active), show, "running on "+s.active.host(), outdated(s.standby))
	s.serves()
}

func outdated(g *guest) string { return "the copy on host " + g.host() + " has been outdated since" }

func (s *fileServer) swap()       { s.active, s.standby = s.standby, s.active }
func (s *fileServer) cutLink()    { s.shell("ip link set sync-a nomaster") }
func (s *fileServer) repairLink() { s.shell("ip link set sync-a master sync") }

func (s *fileServer) move() {
	s.at(s.cli(s.active), "futago groups move files --wait")
	s.await(s.in(s.active), "cat /run/disk", "SUCCESS")
	s.swap()
}

func (s *fileServer) linkFails() {
	s.cutLink()
	s.degraded()
	s.t.Log(s.at(s.cli(s.active), show))
	s.t.Log(s.await(s.cli(s.active), "futago alerts", "group-mirror"))
	s.t.Log(s.await(s.cli(s.active), "futago what-if || :", outdated(s.standby)))
	s.await(s.cli(s.active), "! futago groups move files --wait", outdated(s.standby))
	s.await(s.cli(s.active), "! futago groups accept-loss files --yes", "host "+s.active.host()+" has a current copy")
	s.await(s.cli(s.active), "! futago groups export files | sed 's/resource: data/resource: dta/' | futago groups set -", "cannot leave the group")
	s.repairLink()
}

func (s *fileServer) activeDiskFails() {
	s.swap()
	s.standbyDiskFails()
}

// standbyDiskFails makes all I/O to a disk fail, and then replaces it with an empty one.
func (s *fileServer) standbyDiskFails() {
	s.breakDisk(s.standby)
	s.degraded()
	s.await(s.in(s.active), "drbdadm dstate data", "UpToDate/Outdated")
	s.replaceDisk(s.standby)
}

func (s *fileServer) breakDisk(g *guest) {
	s.at(s.in(g), "dmsetup reload disk --table '0 262144 error'; dmsetup resume disk --noudevsync --nolockfs")
}

func (s *fileServer) replaceDisk(g *guest) {
	s.at(s.in(g), `blkdiscard --force --zeroout --length 128M /dev/vda
		dmsetup reload disk --table '0 262144 linear /dev/vda 0'; dmsetup resume disk --noudevsync
		drbdadm create-md data; drbdadm adjust data`)
}

func (s *fileServer) activeLosesPower() {
	s.swap()
	s.standbyLosesPower()
}

func (s *fileServer) standbyLosesPower() {
	s.powerCut(s.standby)
	s.degraded()
	s.powerOn(s.standby)
}

// loseCurrentCopy leaves only an outdated copy, which DRBD still calls UpToDate.
func (s *fileServer) loseCurrentCopy() {
	s.cutLink()
	s.degraded()
	s.powerCut(s.active)
	s.repairLink()
	s.staysDown("UpToDate")
}

func (s *fileServer) staysDown(disk string) {
	reasons := []string{"host " + s.active.host() + " is silent", outdated(s.standby), "accept-loss", "outdated (Secondary, " + disk}
	s.await(s.cli(s.standby), show, reasons...)
	s.noWritesFor(15 * time.Second) // longer than stop_within
	s.t.Log(s.await(s.cli(s.standby), show, reasons...))
}

func (s *fileServer) noWritesFor(d time.Duration) {
	before := len(s.client.files())
	time.Sleep(d)
	if len(s.client.files()) != before {
		s.fail("a write was acknowledged, want none")
	}
}

func (s *fileServer) lastCopyReturns() {
	s.loseCurrentCopy()
	s.powerCut(s.standby)
	s.powerOn(s.standby)
	s.staysDown("Consistent")
	s.powerOn(s.active)
}

// acceptLoss ends in a split brain, which the returning host must resolve against itself.
func (s *fileServer) acceptLoss() {
	replicated := s.client.files()[s.kept:]
	s.loseCurrentCopy()
	s.kept = len(s.client.files())
	s.swap()
	s.at(s.in(s.active), "drbdadm outdate data") // so that the promotion needs force
	s.t.Log(s.await(s.cli(s.active), "! futago groups accept-loss files", "lacks everything that was written since", "--yes"))
	s.at(s.cli(s.active), "futago groups accept-loss files --yes")
	s.degraded()
	s.powerOn(s.standby)
	s.healthy()
	s.move()
	s.must(s.client.verify(s.t.Context(), replicated))
	if s.client.verify(s.t.Context(), s.client.files()[s.kept-1:s.kept]) == nil {
		s.t.Error("the last file of the discarded copy exists, want it lost")
	}
}

// lastDiskFails replaces the disk of the only current copy, so that DRBD makes both copies stale.
func (s *fileServer) lastDiskFails() {
	s.cutLink()
	s.degraded()
	s.breakDisk(s.active)
	s.await(s.cli(s.standby), show, "waiting", "Secondary, Diskless")
	s.await(s.in(s.active), "cat /run/disk", "FAILURE")
	s.kept = len(s.client.files())
	s.replaceDisk(s.active)
	s.repairLink()
	s.await(s.in(s.standby), "drbdadm dstate data", "UpToDate/UpToDate")
	s.noWritesFor(10 * time.Second)
	s.t.Log(s.await(s.cli(s.standby), show, "waiting", "the only current copy is gone"))
	s.at(s.cli(s.standby), "futago groups accept-loss files --yes")
	s.serves()
	if s.at(s.in(s.standby), "drbdadm role data") == "Primary/Secondary" {
		s.swap()
	}
}

// noLeader cuts the link while no manager answers, and kills the handler as drbdadm's timeout would.
func (s *fileServer) noLeader() {
	const smbd = "cat /run/samba-files/smbd.pid"
	before := s.at(s.in(s.active), smbd)
	s.must(s.cluster.Lab.Host("a").Kill9())
	s.must(s.cluster.Lab.Host("b").Kill9())
	s.cutLink()
	s.await(s.in(s.active), "drbdsetup events2 --now data", "suspended:fencing")
	s.noWritesFor(45 * time.Second) // longer than the lease, and than two checks of the share
	s.at(s.in(s.active), `kill -KILL $(grep -l 'groups.fence-pee[r]' /proc/[0-9]*/cmdline | cut -d/ -f3)`)
	s.cluster.Start("a")
	s.cluster.Start("b")
	s.degraded()
	if s.at(s.in(s.active), smbd) != before {
		s.fail("smbd was restarted, want it to wait")
	}
	s.repairLink()
}

// partition cuts both networks of the active guest, which then cannot unmount and resets itself.
func (s *fileServer) partition() {
	s.swap()
	s.shell("ip link set lan-$1 nomaster", s.standby.id)
	s.cutLink()
	s.degraded()
	s.shell("ip link set lan-$1 master lan", s.standby.id)
	s.repairLink()
}

func (s *fileServer) unsafeConfiguration() {
	s.at(s.in(s.standby), "sed -i 's/protocol C/protocol A/' /etc/drbd.d/data.res")
	s.await(s.cli(s.active), show, "/etc/drbd.d/data.res:13: change `protocol A;` to `protocol C;`")
	s.await(s.cli(s.active), "! futago groups move files --wait", "protocol A")
	s.at(s.in(s.standby), "sed -i 's/protocol A/protocol C/' /etc/drbd.d/data.res; sync; drbdadm disconnect data")
	s.await(s.in(s.standby), "drbdadm cstate data", "Connected")
}

// example returns the YAML block of the guide that has a text.
func (s *fileServer) example(text string) string {
	page, err := os.ReadFile("../../../docs/guide/fileserver.md")
	s.must(err)
	for block := range strings.SplitSeq(string(page), "```") {
		body, yaml := strings.CutPrefix(block, "yaml\n")
		if yaml && strings.Contains(body, text) {
			return body
		}
	}
	s.t.Fatalf("the guide has no example with %q", text)
	return ""
}

const postgres = "runuser -u postgres -- /usr/lib/postgresql/15/bin/"

func (s *fileServer) postgreSQL() {
	s.at(s.in(s.active), `install -d -o postgres -m 700 /srv/files/.postgresql
		`+postgres+`initdb --no-sync --auth-local=peer --auth-host=scram-sha-256 -D /srv/files/.postgresql`)
	s.at(s.cli(s.active), "cat >database <<'END'\n"+s.example("name: database")+`END
		futago groups export files | sed /^revision:/d >files
		sed '/^resources:/r database' files | futago groups set -`)
	s.await(s.in(s.active), postgres+"psql -c 'create table t as select generate_series(1, 100)'")
	s.move()
	s.await(s.in(s.active), postgres+"psql -Atc 'select count(*) from t'", "100")
	s.at(s.cli(s.standby), "futago groups set files")
	s.await(s.in(s.active), "! "+postgres+"pg_isready")
}

// streaming checks the guide's monitor for a database that replicates itself.
func (s *fileServer) streaming() {
	a, b := s.active, s.standby
	if a.id != "a" {
		a, b = b, a
	}
	for _, g := range []*guest{a, b} { // Debian's Perl wrapper takes seconds under emulation
		s.at(s.in(g), "ln -sf /usr/lib/postgresql/15/bin/psql /usr/bin")
	}
	s.at(s.in(a), `echo 'host replication all 10.0.0.12/32 trust' >>/etc/postgresql/15/main/pg_hba.conf
		echo "listen_addresses = '*'" >>/etc/postgresql/15/main/postgresql.conf
		pg_ctlcluster 15 main start &>/dev/null`)
	s.at(s.in(b), `rm -r /var/lib/postgresql/15/main
		`+postgres+`pg_basebackup -d 'host=10.0.0.11 sslmode=disable' -R -c fast --no-sync -D /var/lib/postgresql/15/main
		pg_ctlcluster 15 main start &>/dev/null`)
	s.at(s.cli(a), "futago groups set - <<'END'\n"+s.example("name: current")+"END")
	s.await(s.cli(a), "futago groups show db", "running on a")
	s.at(s.cli(a), "futago groups move db --wait")
	s.await(s.in(b), postgres+"psql -c 'create table t as select generate_series(1, 100)'")
	s.await(s.cli(a), "futago status || :", "take over group db")
	s.t.Log(s.await(s.cli(a), "! futago groups move db --wait", "host a is not eligible"))
	s.await(s.in(b), postgres+"psql -Atc 'select count(*) from t'", "100")
	s.at(s.cli(a), "futago groups stop db --wait; futago groups remove db")
}
