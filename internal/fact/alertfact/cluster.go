package alertfact

import "github.com/futago/futago/internal/fact"

// The alerts about the managers.
var (
	Redundancy = fact.Declare(fact.Kind{
		Code: "redundancy-reduced", Params: "redundancy findings",
		English:  "redundancy is {redundancy}: {;findings}",
		Japanese: "冗長性は {redundancy} です: {;findings}",
	})
	// RedundancyFull is in the past tense, because a route may delay it until after the next fault.
	RedundancyFull = fact.Declare(fact.Kind{
		Code:     "redundancy-full",
		English:  "redundancy returned to FULL",
		Japanese: "冗長性が FULL に戻りました",
	})
	Failover = fact.Declare(fact.Kind{
		Code: "failover", Params: "from to drill cause ready",
		English:        "[{drill}: ]{cause}[; the new leader was ready after {ready}]",
		Advice:         "see futago why",
		Japanese:       "[{drill}: ]{cause}[。新しいリーダーは {ready} 後に稼働しました]",
		JapaneseAdvice: "futago why で確認してください",
	})
	Drill = fact.Declare(fact.Kind{
		Code:     "drill",
		English:  "this was a drill",
		Japanese: "これは訓練です",
	})
	NoQuorum = fact.Declare(fact.Kind{
		Code: "no-quorum", Params: "member cause",
		English:  "manager {member} has no quorum and cannot monitor, alert or run jobs; {cause}",
		Japanese: "マネージャー {member} はクォーラムを失い、監視、通知、ジョブの実行ができません。{cause}",
	})
	SeeStatus = fact.Declare(fact.Kind{
		Code:     "see-status",
		English:  "see futago status",
		Japanese: "futago status で確認してください",
	})
	DatabaseClosed = fact.Declare(fact.Kind{
		Code:           "database-closed",
		English:        "its database is closed",
		Advice:         "run futago recover on its host",
		Japanese:       "データベースが閉じています",
		JapaneseAdvice: "そのホストで futago recover を実行してください",
	})
	Quorum = fact.Declare(fact.Kind{
		Code: "quorum", Params: "member",
		English:  "manager {member} has a quorum again",
		Japanese: "マネージャー {member} のクォーラムが回復しました",
	})
	AddressHeld = fact.Declare(fact.Kind{
		Code:     "address-held",
		English:  "the leader holds the address",
		Japanese: "リーダーがアドレスを保持しています",
	})
	AddressRemoved = fact.Declare(fact.Kind{
		Code:     "address-removed",
		English:  "it is no longer a floating address",
		Japanese: "フローティングアドレスではなくなりました",
	})
	NotSuspended = fact.Declare(fact.Kind{
		Code:     "not-suspended",
		English:  "it is no longer suspended",
		Japanese: "停止は解除されました",
	})
	NoPanic = fact.Declare(fact.Kind{
		Code:     "no-recent-panic",
		English:  "the task has had no recent panic on this leader",
		Japanese: "このリーダーでは、タスクのパニックは最近発生していません",
	})
)

// The alerts about disks and traps.
var (
	DiskLow = fact.Declare(fact.Kind{
		Code: "disk-low", Params: "member mib",
		English:  "manager {member} has {mib} MiB of disk space left; free some, or run futago purge",
		Japanese: "マネージャー {member} のディスクの空きは残り {mib} MiB です。空きを増やすか、futago purge を実行してください",
	})
	DiskWasLow = fact.Declare(fact.Kind{
		Code: "disk-was-low", Params: "member mib",
		English:  "manager {member} has {mib} MiB of disk space left; it reached its reserve within the last minute",
		Japanese: "マネージャー {member} のディスクの空きは残り {mib} MiB です。直近 1 分以内に予備領域に達しました",
	})
	DiskFills = fact.Declare(fact.Kind{
		Code: "disk-fills", Params: "member mib days",
		English:  "manager {member} has {mib} MiB of disk space left; days until full: {days}",
		Japanese: "マネージャー {member} のディスクの空きは残り {mib} MiB です。満杯になるまでの日数: {days}",
	})
	DiskEnough = fact.Declare(fact.Kind{
		Code:     "disk-enough",
		English:  "there is enough disk space",
		Japanese: "ディスクの空きは十分です",
	})
	ManagerRemoved = fact.Declare(fact.Kind{
		Code:     "manager-removed",
		English:  "the manager was removed",
		Japanese: "マネージャーが削除されました",
	})
	TrapsDropped = fact.Declare(fact.Kind{
		Code: "traps-dropped", Params: "member count spool buffers source",
		English:  "manager {member} has dropped {count} traps since its start: {spool} at the spool and {buffers} in receive buffers[; {source} had the most in the spool]",
		Japanese: "マネージャー {member} は起動後に {count} 件のトラップを破棄しました: スプールで {spool} 件、受信バッファーで {buffers} 件[。スプールを最も多く使用していたのは {source} です]",
	})
	TooManyStreams = fact.Declare(fact.Kind{
		Code: "too-many-streams", Params: "member limit caller",
		English:  "manager {member} refuses live streams near its limit of {limit}; {caller} has the most",
		Japanese: "マネージャー {member} は上限の {limit} に近いためライブストリームを拒否しています。最多は {caller} です",
	})
)

// The alerts about clocks.
var (
	ClockSkew = fact.Declare(fact.Kind{
		Code: "clock-skew", Params: "member offset leader",
		English:        "the clock of member {member} is {offset} that of manager {leader}",
		Advice:         "synchronise both with NTP",
		Japanese:       "メンバー {member} の時計は、マネージャー {leader} より {offset}",
		JapaneseAdvice: "両方を NTP で同期してください",
	})
	AgentClock = fact.Declare(fact.Kind{
		Code: "agent-clock", Params: "agent offset",
		English:        "the clock of agent {agent} is {offset} the leader's",
		Advice:         "synchronise it with NTP; the times of its results are corrected meanwhile",
		Japanese:       "エージェント {agent} の時計は、リーダーより {offset}",
		JapaneseAdvice: "NTP で同期してください。それまで結果の時刻は補正されます",
	})
	Ahead = fact.Declare(fact.Kind{
		Code: "ahead", Params: "amount",
		English:  "{amount} ahead of",
		Japanese: "{amount} 進んでいます",
	})
	Behind = fact.Declare(fact.Kind{
		Code: "behind", Params: "amount",
		English:  "{amount} behind",
		Japanese: "{amount} 遅れています",
	})
	Days = fact.Declare(fact.Kind{
		Code: "days", Params: "days",
		English:  "{days} days",
		Japanese: "{days} 日",
	})
	ClocksAgree = fact.Declare(fact.Kind{
		Code:     "clocks-agree",
		English:  "the clocks agree",
		Japanese: "時計は一致しています",
	})
	ClockConfirmed = fact.Declare(fact.Kind{
		Code:     "clock-confirmed",
		English:  "the leader's clock is confirmed",
		Japanese: "リーダーの時計は確認済みです",
	})
	AgentClockAgrees = fact.Declare(fact.Kind{
		Code:     "agent-clock-agrees",
		English:  "the agent's clock agrees with the leader's",
		Japanese: "エージェントの時計はリーダーと一致しています",
	})
)

// The alerts about agents, certificates and accounts.
var (
	AgentRemoved = fact.Declare(fact.Kind{
		Code:     "agent-removed",
		English:  "the agent was removed",
		Japanese: "エージェントが削除されました",
	})
	AgentsUnsupported = fact.Declare(fact.Kind{
		Code: "agents-unsupported", Params: "count agents",
		English:        "agents from before 0.8.0 cannot do all their work ({count}): {agents}",
		Advice:         "upgrade them with futago agent upgrade",
		Japanese:       "0.8.0 より前のエージェントは一部の処理を実行できません（{count} 台）: {agents}",
		JapaneseAdvice: "futago agent upgrade でアップグレードしてください",
	})
	AgentsCurrent = fact.Declare(fact.Kind{
		Code:     "agents-current",
		English:  "no agent from before 0.8.0 has reported to this leader",
		Japanese: "このリーダーに接続した 0.8.0 より前のエージェントはありません",
	})
	OneAgent = fact.Declare(fact.Kind{
		Code:     "one-agent",
		English:  "the node no longer has several agents",
		Japanese: "ノードのエージェントの重複は解消しました",
	})
	CertificateExpires = fact.Declare(fact.Kind{
		Code: "certificate-expires", Params: "certificate until",
		English:  "certificate {certificate} is valid until {until}; replace it with futago certificate load",
		Japanese: "証明書 {certificate} の有効期限は {until} です。futago certificate load で更新してください",
	})
	CertificateReplaced = fact.Declare(fact.Kind{
		Code:     "certificate-replaced",
		English:  "the certificate was replaced",
		Japanese: "証明書が更新されました",
	})
	CertificateRemoved = fact.Declare(fact.Kind{
		Code:     "certificate-removed",
		English:  "the certificate was removed",
		Japanese: "証明書が削除されました",
	})
	AccountRejected = fact.Declare(fact.Kind{
		Code: "account-rejected", Params: "cause",
		English:  "{cause}; checks and jobs that need this password are suspended until it is changed, or a later attempt succeeds",
		Japanese: "{cause}。このパスワードを使う監視とジョブは、変更されるか、再試行が成功するまで停止します",
	})
	AccountSignsIn = fact.Declare(fact.Kind{
		Code:     "account-signs-in",
		English:  "the account signs in again",
		Japanese: "アカウントで再びサインインできました",
	})
	AccountUnused = fact.Declare(fact.Kind{
		Code:     "account-unused",
		English:  "nothing has used the account for two hours",
		Japanese: "このアカウントは 2 時間使われていません",
	})
)

// The ends of the alerts about secrets, backups and scans.
var (
	SecretsReadable = fact.Declare(fact.Kind{
		Code: "secrets-readable", Params: "kind",
		English:  "all secrets of {kind} can be opened",
		Japanese: "{kind} のシークレットはすべて復号できます",
	})
	ScheduleRemoved = fact.Declare(fact.Kind{
		Code: "backup-schedule-removed", Params: "schedule",
		English:  "backup schedule {schedule} was removed or disabled",
		Japanese: "バックアップスケジュール {schedule} が削除されたか、無効になりました",
	})
	ScanComplete = fact.Declare(fact.Kind{
		Code:     "scan-complete",
		English:  "the last scan is complete",
		Japanese: "直近のスキャンは完了しました",
	})
	DiscoveryRemoved = fact.Declare(fact.Kind{
		Code:     "discovery-removed",
		English:  "the discovery was removed or disabled",
		Japanese: "定期スキャンが削除されたか、無効になりました",
	})
)
