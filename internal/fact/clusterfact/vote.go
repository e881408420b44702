package clusterfact

import "github.com/futago/futago/internal/fact"

// The findings about the third vote.
var (
	WitnessSilent = fact.Declare(fact.Kind{
		Code: "witness-silent", Params: "address cause",
		English:        "the third vote does not answer",
		Advice:         "check the witness at {address} ({cause})",
		Japanese:       "第三の票が応答しません",
		JapaneseAdvice: "{address} のウィットネスを確認してください（{cause}）",
	})
	VoteUnchecked = fact.Declare(fact.Kind{
		Code:     "vote-unchecked",
		English:  "the third vote was not checked, because no manager is running",
		Japanese: "稼働中のマネージャがないため、第三の票は確認されていません",
	})
	VoteBlocked = fact.Declare(fact.Kind{
		Code: "vote-blocked", Params: "member address cause",
		English:        "the third vote does not answer manager {member}, so that manager could not continue alone",
		Advice:         "check the firewalls and routes from its host to {address}[ ({cause})]",
		Japanese:       "マネージャー {member} は第三の票に到達できないため、単独では継続できません",
		JapaneseAdvice: "そのホストから {address} へのファイアウォールと経路を確認してください[（{cause}）]",
	})
	ThirdMemberAbsent = fact.Declare(fact.Kind{
		Code: "third-member-absent", Params: "cause",
		English:        "the third member w does not take part",
		Advice:         "check its host, or join it (futago token join --member w) ({cause})",
		Japanese:       "第三のメンバー w がクラスターに加わっていません",
		JapaneseAdvice: "そのホストを確認するか、futago token join --member w で参加させてください（{cause}）",
	})
	OwnVoteInvalid = fact.Declare(fact.Kind{
		Code: "own-vote-invalid", Params: "cause",
		English:  "the managers' own record of the third vote does not count: {cause}",
		Japanese: "マネージャー自身が持つ第三の票の記録は無効です: {cause}",
	})
	Isolation = fact.Declare(fact.Kind{
		Code:           "isolation",
		English:        "this cluster has no third vote in a third location (isolation): if only the network between the managers fails, both continue, and one of two histories is abandoned",
		Advice:         "futago witness move changes that",
		Japanese:       "このクラスターには、第三の場所に置かれた第三の票がありません（isolation）: マネージャー間のネットワークだけが切れると両方が動作を続け、一方の履歴は破棄されます",
		JapaneseAdvice: "futago witness move で変更できます",
	})
	HolderMissing = fact.Declare(fact.Kind{
		Code: "holder-missing", Params: "holder member",
		English:        "only manager {holder} has the latest data, so manager {member} may not continue without it",
		Advice:         "start manager {holder}; if its disk is permanently lost, see futago help third-vote (futago seize)",
		Japanese:       "最新のデータはマネージャー {holder} だけが持つため、マネージャー {member} は単独で継続できません",
		JapaneseAdvice: "マネージャー {holder} を起動してください。ディスクが完全に失われた場合は futago help third-vote（futago seize）を参照してください",
	})
	Rejoining = fact.Declare(fact.Kind{
		Code: "rejoining", Params: "holder",
		English:  "only manager {holder} has the latest data until the other one has rejoined",
		Japanese: "もう一方が再参加するまで、最新のデータはマネージャー {holder} だけが持っています",
	})
)

// The findings about fencing.
var (
	FenceMissing = fact.Declare(fact.Kind{
		Code: "fence-missing", Params: "host",
		English:        "host {host} has no fence device",
		Advice:         "add one with futago fence-device set",
		Japanese:       "ホスト {host} にフェンスデバイスがありません",
		JapaneseAdvice: "futago fence-device set で追加してください",
	})
	FenceUnchecked = fact.Declare(fact.Kind{
		Code: "fence-unchecked", Params: "device host",
		English:  "fence device {device} of host {host} has not been checked yet",
		Japanese: "ホスト {host} のフェンスデバイス {device} はまだ確認されていません",
	})
	FenceFailing = fact.Declare(fact.Kind{
		Code: "fence-failing", Params: "device host cause",
		English:  "fence device {device} of host {host} is failing: {cause}",
		Japanese: "ホスト {host} のフェンスデバイス {device} が異常です: {cause}",
	})
	FenceUntested = fact.Declare(fact.Kind{
		Code: "fence-untested", Params: "device host leader",
		English:        "{device} has not passed a drill, and causes split brain if it controls a machine other than host {host}",
		Advice:         "run futago drill fence --device {device} while manager {leader} leads",
		Japanese:       "{device} は訓練に合格しておらず、ホスト {host} 以外のマシンを制御している場合はスプリットブレインを招きます",
		JapaneseAdvice: "マネージャー {leader} がリーダーの間に futago drill fence --device {device} を実行してください",
	})
	Fencing = fact.Declare(fact.Kind{
		Code: "fencing", Params: "host confirm",
		English:  "host {host} does not answer and is being fenced; if that does not finish, {confirm}",
		Japanese: "ホスト {host} が応答しないため、フェンシング中です。完了しない場合は、{confirm}",
	})
	FencingFails = fact.Declare(fact.Kind{
		Code: "fencing-fails", Params: "host cause confirm",
		English:  "host {host} does not answer and cannot be fenced ({cause}): {confirm}",
		Japanese: "ホスト {host} は応答せず、フェンシングもできません（{cause}）: {confirm}",
	})
	// ConfirmFence has the argument keep if that host must not restart meanwhile.
	ConfirmFence = fact.Declare(fact.Kind{
		Code: "confirm-fence", Params: "host survivor keep",
		English:  "make sure that it is powered off, then run futago fence confirm {host} on host {survivor}[; do not restart host {keep} before that]",
		Japanese: "電源断を確かめてから、ホスト {survivor} で futago fence confirm {host} を実行してください[。それまでホスト {keep} を再起動しないでください]",
	})
)
