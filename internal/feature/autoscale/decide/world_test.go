// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/gate"
	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/inventory"
	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/nodetemplate"
	"github.com/tombolo-dev/tombolo/internal/feature/autoscale/state"
	"github.com/tombolo-dev/tombolo/internal/feature/diagnostics"
	poolstore "github.com/tombolo-dev/tombolo/internal/feature/pool/store"
)

const annotationScaleDownDisabled = "cluster-autoscaler.kubernetes.io/scale-down-disabled"

// namesPerStep is how many machines the autoscaler lets one decision create.
const namesPerStep = 8

// These are the waiting times that the manual states.
const (
	vanishTime   = 3 * time.Minute
	vanishLists  = 12
	recentTime   = 15 * time.Minute
	stoppedTime  = 15 * time.Minute
	recoveryTime = time.Minute
)

var epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

var machineSize = resources("cpu", "4", "memory", "16Gi", "pods", "110")

func resources(pairs ...string) v1.ResourceList {
	list := v1.ResourceList{}
	for pair := range slices.Chunk(pairs, 2) {
		list[v1.ResourceName(pair[0])] = resource.MustParse(pair[1])
	}
	return list
}

func testPolicy() Policy {
	return Policy{
		Pool: "burst", Max: 3, IdleTime: 2 * time.Minute, ScaleUpDelay: 10 * time.Second, JoinTimeout: 5 * time.Minute, DriverTimeout: time.Minute,
		Template: nodetemplate.Template{Allocatable: resources("cpu", "4", "memory", "16Gi", "pods", "110")}, PriorityCutoff: DefaultPriorityCutoff,
	}
}

func pendingPod(name, cpu string, since time.Time) *v1.Pod {
	return &v1.Pod{
		Namespace: "app", Name: name, UID: types.UID(name),
		Spec: v1.PodSpec{Containers: []v1.Container{{Resources: v1.ResourceRequirements{Requests: resources("cpu", cpu)}}}},
		Status: v1.PodStatus{Phase: v1.PodPending, Conditions: []v1.PodCondition{{
			Type: v1.PodScheduled, Status: v1.ConditionFalse, Reason: v1.PodReasonUnschedulable, LastTransitionTime: metav1.NewTime(since),
		}}},
	}
}

func ownedBy(pod *v1.Pod, kind string) *v1.Pod {
	pod.OwnerReferences = []metav1.OwnerReference{{Kind: kind, UID: types.UID(kind), Controller: new(true)}}
	return pod
}

// vm is a machine in the simulated cloud, and what the pool knows of it. Its Node has its name.
type vm struct {
	// The machine exists from created until gone, if that is set. The list shows it from visible until hidden.
	created, visible, boots, gone, hidden time.Time
	token, used, freed                    bool
	// invited is when the token was created.
	invited time.Time
	// claimLost is when a lost claim returns, and offline when a disconnected host does.
	claimLost, offline        time.Time
	node, cordoned, protected bool
	// surplus is true if the Node has SurplusTaint.
	surplus bool
	// lastBusy is when the informer last saw a workload there.
	lastBusy time.Time
	// volume is true if a bound local volume has its data on the machine.
	volume bool
	// foreign is true if the host connects to another cluster, of which this one is a restored copy.
	foreign bool
	// stopped is true if the list reports the machine as powered off.
	stopped bool
	// omitted is when the list shows the machine again.
	omitted time.Time
	// hung is true if the runtime does not respond, while the link is up.
	hung bool
	// blocked is true if the Node is Ready, but no pod can start. pressured is true under disk pressure.
	blocked, pressured bool
	// outdated is true if the host is too old for its node. The Node is Ready and tainted, and no pod starts or terminates there.
	outdated      bool
	outdatedSince time.Time
	// staysReady is true if the Node is Ready while the host is disconnected.
	staysReady bool
	// awaited is true if a new pod of the slot waits for the node.
	awaited bool
	// overdue is true if the slot's pod reports an absence as longer than releaseAfter.
	overdue bool
	// lies counts the consecutive lists since lyingSince that have lacked the machine, while the pool had no link to it.
	lies       int
	lyingSince time.Time
	// undecidable is true once those lists have made the machine look exactly like a reclaimed one, and untraceable if its record was
	// lost. Such a machine cannot count toward the maximum unless it is named by the last list, a token or a claim.
	undecidable, untraceable, named bool
	// failed is since when the node has not worked. terminating has the evicted pods that it has not stopped.
	failed      time.Time
	terminating []*v1.Pod
}

// world simulates a cloud, a pool and a scheduler around decide, and checks the money rules at every effect.
type world struct {
	t testing.TB
	Policy
	now          time.Time
	random       *rand.Rand
	slots        int
	kept         []int
	vms          map[string]*vm
	pods         []*v1.Pod
	stored       []byte
	results      map[string]Result
	memory       gate.Memory
	installation state.Installation
	serial       int
	last         Plan
	// before and after are the pools that are preferred to this one, and the others.
	before, after []*world
	backup        backup
	// creates and deletes count the calls of the driver.
	creates, deletes int
	// excess is the most by which machines that could not be counted have let the pool exceed its maximum.
	excess int
	// destroyed counts the machines that a call of delete has ended.
	destroyed int

	// parsed is the state in parsedText, and lastText that of the last plan.
	parsed               state.State
	parsedText, lastText []byte
	// trace has the events and the notices so far.
	trace []string

	// faults is the probability of each fault of the driver in a step, and crashes that of the process before each effect. The others are
	// faults that last.
	faults, crashes                      float64
	listFails, listEmpty, broken, noCash bool
	deleteFails, deleteMisses            bool
	// slow is nil if each step lists, and its calls end before the next one.
	slow *slowDriver
	// outage is when the pool's endpoint returns.
	outage time.Time
	// evicts is true if the pods of a node are evicted after it has failed for five minutes.
	evicts bool
	// starts is true if a pod runs as soon as it is bound.
	starts bool
	// places reports whether the scheduler accepts a node for a pod that fits it.
	places func(pod *v1.Pod, neighbors []*v1.Pod) bool
}

// backup has a stored state, and the machines that existed at the time.
type backup struct {
	state    []byte
	machines []string
}

func newWorld(t testing.TB, seed uint64) *world {
	return &world{
		t: t, Policy: testPolicy(), now: epoch, memory: gate.Memory{Since: epoch}, random: rand.New(rand.NewPCG(seed, 0)), slots: 10, vms: map[string]*vm{},
		places: func(*v1.Pod, []*v1.Pod) bool { return true },
	}
}

func (w *world) fault() bool { return w.random.Float64() < w.faults }

func (w *world) within(limit time.Duration) time.Time {
	return w.now.Add(time.Duration(w.random.Int64N(int64(limit))))
}

func (w *world) names() []string { return slices.Sorted(maps.Keys(w.vms)) }

func (w *world) addPods(n int, cpu string) []*v1.Pod {
	for range n {
		w.serial++
		w.pods = append(w.pods, pendingPod(fmt.Sprint("pod-", w.serial), cpu, w.now))
	}
	return w.pods[len(w.pods)-n:]
}

func (w *world) podsOn(node string) (pods []*v1.Pod) {
	for _, pod := range w.pods {
		if pod.Spec.NodeName == node {
			pods = append(pods, pod)
		}
	}
	return pods
}

// alive returns the machines that cost money, or will because their creation is in flight.
func (w *world) alive() []string {
	return slices.DeleteFunc(w.names(), func(name string) bool { return w.vms[name].created.IsZero() || !w.vms[name].gone.IsZero() })
}

func (w *world) connected(m *vm) bool {
	return m.node && !m.foreign && !w.now.Before(m.offline) && !w.now.Before(w.outage) && (m.gone.IsZero() || w.now.Sub(m.gone) < 25*time.Second)
}

func (w *world) works(m *vm) bool { return w.connected(m) && !m.hung && !m.blocked }

func (w *world) destroy(m *vm) {
	if m.gone.IsZero() && !m.created.IsZero() && !w.now.Before(m.created) {
		m.gone, m.hidden = w.now, w.within(40*time.Second)
	}
}

// advance lets time pass, hosts join and the scheduler place pods.
func (w *world) advance(d time.Duration) {
	w.now = w.now.Add(d)
	for _, name := range w.names() {
		m := w.vms[name]
		if m.token && !m.used && m.gone.IsZero() && !m.boots.IsZero() && !w.now.Before(m.boots) && !w.now.Before(w.outage) {
			m.used, m.node = true, true
		}
		if !m.token && !m.node && !m.hidden.IsZero() && w.now.Sub(m.hidden) > time.Minute {
			delete(w.vms, name)
			continue
		}
		w.evictFromFailedNode(name)
		if w.works(m) && !m.cordoned && !m.pressured && !m.outdated {
			w.schedule(name)
		}
	}
}

// evictFromFailedNode does what the node controller does. The evicted pods stay until their node works again.
func (w *world) evictFromFailedNode(name string) {
	switch m := w.vms[name]; {
	case w.works(m) || !m.node:
		m.failed, m.terminating = time.Time{}, nil
	case m.failed.IsZero():
		m.failed = w.now
	case w.evicts && w.now.Sub(m.failed) > 5*time.Minute:
		for _, pod := range w.podsOn(name) {
			evicted := pod.DeepCopy()
			evicted.UID, evicted.DeletionTimestamp = pod.UID+"-evicted", new(metav1.NewTime(w.now.Add(30*time.Second)))
			m.terminating = append(m.terminating, evicted)
		}
		w.evict(name)
	}
}

func (w *world) schedule(node string) {
	for _, pod := range w.podsOn("") {
		neighbors, used := w.podsOn(node), pod.Spec.Containers[0].Resources.Requests.Cpu().MilliValue()
		for _, other := range neighbors {
			used += other.Spec.Containers[0].Resources.Requests.Cpu().MilliValue()
		}
		if used <= 4000 && w.places(pod, neighbors) {
			pod.Spec.NodeName = node
			if w.starts {
				pod.Status.Phase = v1.PodRunning
			}
		}
	}
}

func (w *world) lists(m *vm) bool {
	return !w.listEmpty && !m.created.IsZero() && !w.unlisted(m) && (m.gone.IsZero() || w.now.Before(m.hidden))
}

// readState parses the stored state only when it has changed, which saves most histories a fifth of their time.
func (w *world) readState() state.State {
	if w.stored == nil {
		return state.State{}
	}
	if !bytes.Equal(w.stored, w.parsedText) {
		w.parsed, w.parsedText = state.State{}, w.stored
		if err := json.Unmarshal(w.stored, &w.parsed); err != nil {
			w.t.Fatal(err)
		}
	}
	return w.parsed
}

func (w *world) observe() Observation {
	o := Observation{
		State:        w.readState(),
		Results:      w.results,
		Installation: w.installation,
		Memory:       w.memory,
		ListedAt:     w.now,
		Stopped:      map[string]bool{},
		Now:          w.now,
		Members:      map[string]gate.Member{},
		FreeSlots:    w.slots,
		Kept:         w.kept,
		Unclaimed:    map[string]*v1.Node{},
		Pending:      w.podsOn(""),
		Order:        Order{Before: peers(w.before), After: peers(w.after), Own: w.last.Offer, Since: w.memory.Since},
	}
	if !w.listFails && !w.fault() {
		o.Listed = map[string]bool{}
	}
	for range namesPerStep {
		w.serial++
		o.NewNames = append(o.NewNames, "m"+strconv.Itoa(w.serial))
	}
	for _, name := range w.names() {
		m := w.vms[name]
		if o.Listed != nil && w.lists(m) {
			o.Listed[name] = true
			o.Stopped[name] = m.stopped
		}
		if m.volume {
			o.Cluster.Objects.Volumes = append(o.Cluster.Objects.Volumes, localVolumeOn(name))
		}
		view := gate.Member{Token: m.token, Used: m.token && m.used, Freed: m.freed, LastBusy: m.lastBusy}
		view.Expires = m.invited.Add(w.JoinTimeout)
		if m.node {
			o.FreeSlots--
			if m.cordoned {
				o.Cordoned = append(o.Cordoned, name)
			}
			if w.now.Before(m.claimLost) {
				o.PodsOnUnclaimedNode = o.PodsOnUnclaimedNode || len(w.podsOn(name)) > 0
				o.Unclaimed[name] = w.nodeOf(name)
			} else {
				view.Named, view.Awaited = true, m.awaited
				view.Claims, view.Node, view.Pods = []gate.Claim{{ID: name}}, w.nodeOf(name), w.podsOn(name)
				view.Pods = append(view.Pods, m.terminating...)
				view.Slot, view.Fresh = w.slotOf(m), isRead(o.State, name)
				view.NodeName, view.WasConnected = name, view.Slot.Offline() && !m.foreign
			}
		}
		o.Members[name] = view
	}
	return o
}

func (w *world) slotOf(m *vm) poolstore.Phase {
	switch {
	case w.connected(m):
		return poolstore.PhaseClaimed
	case m.overdue:
		return poolstore.PhaseOverdue
	}
	return poolstore.PhaseAbsent
}

// isRead reports whether scaler.observe reads a machine's Node and pods from the API server.
func isRead(stored state.State, name string) bool {
	m, recorded := stored.Machines[name]
	return recorded && m.Phase != state.Running
}

// deleted returns the machines that a plan deletes.
func deleted(p Plan) (names []string) {
	for _, permit := range p.Permits {
		if name := permit.Deletes(); name != "" {
			names = append(names, name)
		}
	}
	return names
}

func peers(pools []*world) (list []Peer) {
	for _, w := range pools {
		p := Peer{Offer: w.last.Offer, Renewed: w.now}
		p.Offer.Pool = w.Pool
		list = append(list, p)
	}
	return list
}

func (w *world) nodeOf(name string) *v1.Node {
	m := w.vms[name]
	node := &v1.Node{
		Name: name, Annotations: map[string]string{annotationScaleDownDisabled: strconv.FormatBool(m.protected)},
		Spec: v1.NodeSpec{Unschedulable: m.cordoned}, Status: v1.NodeStatus{Allocatable: machineSize},
	}
	if w.connected(m) {
		node.Status.Conditions = []v1.NodeCondition{{Type: v1.NodeReady, Status: v1.ConditionTrue, LastHeartbeatTime: metav1.NewTime(w.now.Truncate(time.Minute))}}
		if m.hung {
			node.Status.Conditions[0].Status = v1.ConditionFalse
		}
	}
	if m.blocked {
		fault := v1.NodeCondition{Type: diagnostics.PodStartBlocked, Status: v1.ConditionTrue, Message: "runc is missing"}
		node.Status.Conditions = append(node.Status.Conditions, fault)
	}
	if m.outdated {
		fault := v1.NodeCondition{Type: diagnostics.ConditionHostOutdated, Status: v1.ConditionTrue, Message: "upgrade the host"}
		fault.LastTransitionTime.Time = cmp.Or(m.outdatedSince, w.now.Add(24*time.Hour)) // by default, long after the machine's creation
		node.Status.Conditions = append(node.Status.Conditions, fault)
	}
	readyWithoutLink := m.staysReady && !w.connected(m)
	if readyWithoutLink {
		ready := v1.NodeCondition{Type: v1.NodeReady, Status: v1.ConditionTrue, Reason: diagnostics.ReasonHostLinkDown}
		node.Status.Conditions = append(node.Status.Conditions, ready)
	}
	if m.blocked || readyWithoutLink || m.pressured || m.outdated {
		node.Spec.Taints = []v1.Taint{{Key: v1.TaintNodeDiskPressure, Effect: v1.TaintEffectNoSchedule}}
	}
	if m.surplus {
		node.Spec.Taints = append(node.Spec.Taints, SurplusTaint())
	}
	return node
}

// step mirrors scaler.step. A fault kills the process before any of its effects.
func (w *world) step() {
	o := w.observe()
	if w.slow != nil {
		w.slow.delay(w, &o)
	}
	w.countLies(o)
	p := Scaling(w.Policy, o)
	for _, notice := range p.Notices {
		w.log(notice.Reason + ": " + notice.Message)
	}
	if w.slow != nil {
		w.slow.checkPlan(w, p)
	}
	w.last, w.memory = p, p.Memory
	text, _ := json.Marshal(p.State)
	w.lastText = text
	if o.Listed == nil {
		o.State.Version = inventory.StateVersion
		effects := len(p.Create) + len(p.Permits) + len(p.Cordon) + len(p.Uncordon)
		if before, _ := json.Marshal(o.State); string(before) != string(text) || effects > 0 {
			w.t.Fatalf("%s: a failed list led to %+v", w.now, p)
		}
		return
	}
	w.checkDeletions(o.State, p.State)
	w.checkFailuresAreNamed(p)
	effects := []func(){func() { w.stored, w.results = text, map[string]Result{} }}
	for _, name := range p.Create {
		effects = append(effects, func() { w.vms[name] = &vm{token: true, invited: w.now} }, func() { w.create(name) })
	}
	for _, node := range p.Cordon {
		effects = append(effects, func() { w.schedule(node); w.vms[node].cordoned = true }) // a binding may be in flight
	}
	for _, node := range p.Uncordon {
		effects = append(effects, func() { w.vms[node].cordoned = false })
	}
	for _, node := range p.SoftTaint {
		effects = append(effects, func() { w.vms[node.Name].surplus = true })
	}
	for _, node := range p.SoftUntaint {
		effects = append(effects, func() { w.vms[node.Name].surplus = false })
	}
	for _, permit := range p.Permits {
		freed, view := permit.Frees()
		if name := cmp.Or(freed, permit.Deletes()); w.vms[name] == nil {
			w.vms[name] = &vm{}
		}
		if freed != "" {
			effects = append(effects, func() { w.vms[freed].token = false }, func() { w.free(freed, view) })
		}
		if name := permit.Deletes(); name != "" {
			effects = append(effects, func() { w.remove(name) })
		}
	}
	for _, effect := range append(effects, func() {}) {
		if w.random.Float64() < w.crashes {
			w.restart()
			return
		}
		effect()
	}
}

func (w *world) log(event string) {
	w.trace = append(w.trace, w.now.Format(time.TimeOnly)+" "+w.Pool+" "+event)
}

// countLies finds the machines that a driver has made undecidable, by lying throughout an outage of their links.
func (w *world) countLies(o Observation) {
	if o.Listed == nil {
		return
	}
	for name, m := range w.vms {
		m.named = o.Listed[name] || o.Members[name].Token || o.Members[name].Named
		if o.Listed[name] || o.Members[name].Linked() {
			m.lies, m.lyingSince = 0, w.now
		} else if o.ListedAt.Equal(w.now) {
			m.lies++
		}
		m.undecidable = m.undecidable || m.lies >= vanishLists && w.now.Sub(m.lyingSince) >= vanishTime
	}
}

// restart replaces the autoscaler's process.
func (w *world) restart() {
	w.log("the process restarts")
	w.advance(15 * time.Second)
	w.results, w.memory = nil, gate.Memory{Since: w.now}
}

func (w *world) create(name string) {
	m := w.vms[name]
	w.creates++
	w.results[name] = Created
	if w.noCash || w.fault() {
		w.results[name] = CreateFailed
		if w.noCash || w.random.IntN(2) == 0 {
			return
		}
	}
	// The cloud may act after the call has ended, and list the machine later still.
	m.created = w.within(10 * time.Second)
	m.visible = w.within(45 * time.Second).Add(10 * time.Second)
	if !w.broken && !w.fault() {
		m.boots = w.within(time.Minute).Add(10 * time.Second)
	}
	w.excess = max(w.excess, len(w.alive())-w.Max)
	uncounted := func(name string) bool {
		_, recorded := w.last.State.Machines[name]
		return !recorded && (w.vms[name].undecidable || w.vms[name].untraceable) && !w.vms[name].named
	}
	if alive := slices.DeleteFunc(w.alive(), uncounted); len(alive) > w.Max {
		w.t.Fatalf("%s: the machines %v exceed the maximum of %d (empty list: %t)\n%s", w.now, alive, w.Max, w.listEmpty, w.stored)
	}
}

// checkDeletions checks the deletions that a step decides on.
func (w *world) checkDeletions(before, after state.State) {
	for name, record := range after.Machines {
		m := w.vms[name]
		if record.Phase != state.Deleting || before.Machines[name].Phase == state.Deleting || m == nil || !m.node || !m.gone.IsZero() {
			continue
		}
		if m.undecidable || w.now.Before(m.claimLost) { // with a lost claim, the autoscaler cannot identify the machine of this Node
			continue
		}
		if w.works(m) && !m.cordoned {
			w.t.Fatalf("%s: the working machine %s is deleted without a drain\n%s", w.now, name, w.stored)
		}
		if w.now.Before(w.outage) && !record.Ready.IsZero() {
			w.t.Fatalf("%s: machine %s is deleted during an outage of the pool\n%s", w.now, name, w.stored)
		}
	}
}

// checkFailuresAreNamed checks that a machine that does not work is booting, being deleted, or named by an alert.
func (w *world) checkFailuresAreNamed(p Plan) {
	for name, record := range p.State.Machines {
		m := w.vms[name]
		boots := record.Ready.IsZero() && w.now.Sub(record.Created) < w.JoinTimeout
		if m != nil && !w.works(m) && !m.blocked && !boots && record.Phase != state.Deleting && p.Stranded[name] == "" {
			w.t.Fatalf("%s: no alert names the failed machine %s: %+v", w.now, name, record)
		}
	}
}

// hasWork reports whether a machine has pods, apart from those that cannot start there.
func (w *world) hasWork(name string) bool {
	return slices.ContainsFunc(w.podsOn(name), func(pod *v1.Pod) bool { return !w.vms[name].blocked || pod.Status.Phase == v1.PodRunning })
}

// checkUnused allows an absent machine to lose its pods after releaseAfter, but a running pod only with consent.
func (w *world) checkUnused(name string) {
	m := w.vms[name]
	runs := slices.ContainsFunc(w.podsOn(name), func(pod *v1.Pod) bool { return pod.Status.Phase == v1.PodRunning })
	released := m.overdue && !w.connected(m) && (!runs || m.stopped || w.OverrideTolerations)
	if m.gone.IsZero() && m.node && (m.protected || w.hasWork(name) && !released) {
		w.t.Fatalf("%s: machine %s is removed while it is in use: %+v\n%s", w.now, name, m, w.stored)
	}
}

func (w *world) free(name string, view gate.Member) {
	m := w.vms[name]
	if !m.undecidable {
		w.checkUnused(name)
	}
	if len(view.Claims) > 0 && !view.Works() && m.gone.IsZero() && !m.undecidable {
		w.t.Fatalf("%s: the failed machine %s loses its Node while it may run: %+v\n%s", w.now, name, m, w.stored)
	}
	if len(view.Claims) > 0 {
		w.clearSlot(name)
	}
}

// clearSlot does what the pool does after it has freed a claim. Controllers replace the pods.
func (w *world) clearSlot(name string) {
	m := w.vms[name]
	m.node, m.cordoned, m.freed = false, false, true
	w.evict(name)
}

func (w *world) evict(name string) {
	for _, pod := range w.podsOn(name) {
		pod.Spec.NodeName, pod.Status.Conditions[0].LastTransitionTime = "", metav1.NewTime(w.now)
		pod.Status.Phase = v1.PodPending
	}
}

func (w *world) remove(name string) {
	w.checkUnused(name)
	if m := w.vms[name]; m.volume && m.gone.IsZero() && !w.DeleteLocalVolumes {
		w.t.Fatalf("%s: machine %s is deleted with a bound local volume: %+v\n%s", w.now, name, m, w.stored)
	}
	w.log("delete " + name)
	w.deletes++
	w.results[name] = DeleteFailed
	if w.deleteFails || w.fault() {
		return
	}
	if m := w.vms[name]; !w.deleteMisses && m.gone.IsZero() {
		w.destroy(m)
		if !m.gone.IsZero() {
			w.destroyed++
		}
	}
	if !w.fault() {
		w.results[name] = Deleted
	}
}

func (w *world) run(d time.Duration) {
	for end := w.now.Add(d); w.now.Before(end); {
		w.step()
		w.advance(w.last.Next)
	}
}

// expect checks the numbers of machines and of pending pods.
func (w *world) expect(when string, machines, pending int) {
	w.t.Helper()
	if len(w.alive()) != machines || len(w.podsOn("")) != pending {
		w.t.Fatalf("%s: the machines are %v and %d pods are pending, want %d and %d\n%s", when, w.alive(), len(w.podsOn("")), machines, pending, w.stored)
	}
}
