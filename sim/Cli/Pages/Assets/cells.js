// The history of each field of states and messages; see Cell.cs and RunJson.cs.

/** All cells of a run, parents before their children. Most are never looked at, so they stay packed. */
class CellTable {
  constructor({ names, tree, versions, values, cellsPerText }, owners) {
    Object.assign(this, { names, tree, versions, values, cellsPerText });
    this.ends = new Uint32Array(tree.length / 2);
    this.ranks = new Uint32Array(tree.length / 2);
    const used = new Uint32Array(names.length);
    let next = 0;
    const pass = () => {
      const index = next++;
      this.ranks[index] = used[tree[2 * index]]++;
      for (let i = 0; i < tree[2 * index + 1]; i++) pass();
      this.ends[index] = next;
      return index;
    };
    for (const owner of owners) owner.root = new Cell(this, pass(), owner);
  }

  nameOf(index) { return this.names[this.tree[2 * index]]; }

  versionsOf(index) {
    return parsed(this.versions, Math.floor(index / this.cellsPerText))[index % this.cellsPerText];
  }

  valuesOf(index) { return parsed(this.values, this.tree[2 * index])[this.ranks[index]]; }

  * childrenOf(index) {
    for (let child = index + 1; child < this.ends[index]; child = this.ends[child]) yield child;
  }
}

const parsed = (texts, i) => typeof texts[i] === 'string' ? texts[i] = JSON.parse(texts[i]) : texts[i];

class Cell {
  #children;
  #versions;
  #values;

  /** `owner` is a lane or a subject: `owner.steps` has the step of each version. */
  constructor(table, index, owner) {
    this.table = table;
    this.index = index;
    this.owner = owner;
    this.name = table.nameOf(index);
  }

  get children() {
    return this.#children ??=
      Array.from(this.table.childrenOf(this.index), child => new Cell(this.table, child, this.owner));
  }

  get versions() { return this.#versions ??= summed(this.table.versionsOf(this.index)); }

  get values() {
    let sum = 0;
    return this.#values ??= this.table.valuesOf(this.index).map((value, i) => {
      if (typeof value === 'number') return `${sum += value}`;
      if (!Array.isArray(value)) return value;
      return seconds(this.owner.run.ownTime[this.owner.steps[this.versions[i]]] + value[0]);
    });
  }

  /** Null while the cell is absent. */
  at(version) { return this.values[lastAtMost(this.versions, version)] ?? null; }

  writtenIn(version) { return this.versions[lastAtMost(this.versions, version)]; }

  childrenAt(version) { return this.children.filter(child => child.at(version) !== null); }

  changesIn(version) {
    return this.writtenIn(version) === version
      || (this.at(version) !== null && this.children.some(child => child.changesIn(version)));
  }

  /** Sets `hits[version]` for each version in which a value contains the word. */
  search(word, hits) {
    this.values.forEach((value, i) => {
      if (value?.toLowerCase().includes(word)) hits.fill(1, this.versions[i], this.versions[i + 1]);
    });
    for (const child of this.children) child.search(word, hits);
    return hits;
  }
}

/** The places where two trees differ, each at its own version. Either cell may be missing. */
function differences(a, versionA, b, versionB, path = []) {
  const [was, is] = [a?.at(versionA) ?? null, b?.at(versionB) ?? null];
  const [cell, version] = is === null ? [a, versionA] : [b, versionB];
  if (was !== is) return [{ path, was, is, cell, version }];
  if (was === null) return [];
  const named = cell => new Map(cell.children.map(child => [child.name, child]));
  const [ofA, ofB] = [named(a), named(b)];
  return [...new Set([...ofA.keys(), ...ofB.keys()])]
    .flatMap(name => differences(ofA.get(name), versionA, ofB.get(name), versionB, [...path, name]));
}
