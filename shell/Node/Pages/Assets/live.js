// The page of a gate: the cluster and its jobs, one job, or the runs of a name. The address after # says which.
class ClusterPage {
  #cluster = new ClusterView();
  #jobs = new JobList();
  #scrollY = 0;

  async follow(main, signal) {
    const cluster = this.#cluster, jobs = this.#jobs;
    // A hundred jobs may stand before the nodes.
    const nodes = el('h2', {}, 'Nodes');
    const toNodes = el('button', { onclick: () => nodes.scrollIntoView() }, 'Go to the nodes');
    main.replaceChildren(el('div', { class: 'bar' }, el('h1', {}, 'Cluster'), toNodes), trouble, cluster.problems,
      cluster.datacenters, el('h2', {}, 'Jobs'), jobs.element, nodes, cluster.nodes);
    scrollTo(0, this.#scrollY);
    signal.addEventListener('abort', () => this.#scrollY = scrollY);
    await repeat(signal, async () => {
      // A gate without a quorum lists no jobs, and that is when the nodes matter most.
      const results = await Promise.allSettled([cluster.refresh(signal), jobs.refresh(signal)]);
      const error = results.find(each => each.reason)?.reason;
      if (error) throw error;
    });
  }
}

// It outlives a visit to a job, so the reader comes back to the same search and place.
const clusterPage = new ClusterPage();
let leaving = new AbortController(), jobPage = null;
function route() {
  const [, id, place] = location.hash.match(/^#\/jobs\/([\w-]+)(?:\/(\w+))?$/) ?? [];
  // A link of the table of contents stays on the page.
  if (id && id === jobPage?.id) return jobPage.goTo(place);
  leaving.abort();
  leaving = new AbortController();
  onTrouble(null);
  const main = document.querySelector('main');
  // Unlike decodeURIComponent, this takes any address that a user types.
  const name = location.hash.startsWith('#/runs/') && new URLSearchParams(`name=${location.hash.slice(7)}`).get('name');
  jobPage = id ? new JobPage(id, leaving.signal) : null;
  scrollTo(0, 0);
  if (id) jobPage.follow(main, place);
  else if (name) showRuns(main, name, leaving.signal);
  else clusterPage.follow(main, leaving.signal);
}

// A link that the command line has printed can bring a token. It leaves the address at once.
const [linked, linkedToken] = location.hash.split('?token=');
if (linkedToken) {
  sessionStorage.setItem('token', linkedToken);
  history.replaceState(null, '', linked);
}

// The browser would scroll before the page has changed.
history.scrollRestoration = 'manual';
addEventListener('hashchange', route);
route();
