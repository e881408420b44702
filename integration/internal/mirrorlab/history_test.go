package mirrorlab

import (
	"strings"
	"time"
)

// writes waits until the client has flushed files for some time.
func (s *fileServer) writes(d time.Duration) {
	time.Sleep(d)
	s.serves()
}

// standbyIsReverted follows "Revert a manager", and then uses the reverted host's copy.
func (s *fileServer) standbyIsReverted() {
	s.snapshot(s.standby)
	s.writes(20 * time.Second)
	s.healthy()
	s.powerCut(s.standby)
	s.revert(s.standby)
	s.degraded()
	s.powerOn(s.standby)
	s.t.Log(s.await(s.cli(s.active), "futago groups why files", "host "+s.standby.host()+" has gone back in time", "receives a full copy"))
	s.healthy()
	s.move()
	s.serves()
	s.must(s.client.verify(s.t.Context(), s.client.files()[s.kept:]))
}

// recover runs futago recover on a guest's manager. Its exit code 5 says that the other host is missing.
func (s *fileServer) recover(g *guest, flags string) string {
	return s.at(s.cli(g), "futago recover --yes --wait 1m --config "+s.dir+"/"+g.id+".toml "+flags+" 2>&1 || [ $? = 5 ]")
}

// takeOver forces the standby's manager to lead without the active host, which is off and has run alone.
func (s *fileServer) takeOver() {
	s.await(s.cli(s.standby), "futago recover --dry-run --lost --config "+s.dir+"/"+s.standby.id+".toml", "Each group with a mirror (files)", "accept-loss")
	s.t.Log(s.recover(s.standby, "--lost --confirm-off "+s.active.id))
	s.await(s.cli(s.standby), show, "not known to be current", "accept-loss")
	s.noWritesFor(15 * time.Second)
	s.t.Log(s.await(s.cli(s.standby), "futago status || :", "it is unknown which copy of the mirror of group files is current"))
	s.t.Log(s.await(s.cli(s.standby), "! futago groups accept-loss files", "host "+s.active.host()+" may have run alone", "may be missing"))
}

// rejoin starts a host whose manager has the abandoned history, and repairs it as the status advises.
func (s *fileServer) rejoin(g *guest) {
	s.powerOn(g)
	s.await(s.cli(g), "futago recover --dry-run --config "+s.dir+"/"+g.id+".toml", "nothing is deleted")
	s.t.Log(s.recover(g, ""))
	s.shareIdentity(g)
}

// runsAlone waits until the active host's manager has recorded what the standby's lacks.
func (s *fileServer) runsAlone() {
	s.degraded()
	s.await(s.cli(s.active), "futago status || :", "NO-SPARE")
	s.writes(10 * time.Second)
}

// takeoverWithStaleCopy must neither serve the stale copy, nor overwrite the newer one when its host returns.
func (s *fileServer) takeoverWithStaleCopy() {
	s.isolate(s.standby)
	s.runsAlone()
	s.powerCut(s.active)
	s.reconnect(s.standby)
	s.takeOver()
	s.rejoin(s.active)
	s.serves()
	s.followPrimary()
}

// followPrimary notes which host serves, after a start that could choose either.
func (s *fileServer) followPrimary() {
	if strings.HasPrefix(s.at(s.in(s.standby), "drbdadm role data"), "Primary") {
		s.swap()
	}
}

// takeoverByPoweredOffStandby is the usual way to lose the only current copy.
func (s *fileServer) takeoverByPoweredOffStandby() {
	replicated := s.client.files()[s.kept:]
	s.powerCut(s.standby)
	s.runsAlone()
	s.powerCut(s.active)
	s.powerOn(s.standby)
	s.t.Log(s.await(s.cli(s.standby), "! futago groups accept-loss files", "futago recover --lost"))
	s.takeOver()
	s.kept = len(s.client.files())
	s.at(s.cli(s.standby), "futago groups accept-loss files --yes")
	s.swap()
	s.degraded()
	s.rejoin(s.standby)
	s.healthy()
	s.move()
	s.serves()
	s.must(s.client.verify(s.t.Context(), replicated))
}
