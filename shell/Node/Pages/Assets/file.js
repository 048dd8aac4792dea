// A report in one file: the job's status is in the page.
const view = new ReportView(id => `#${id}`);
document.querySelector('main').append(view.element);
view.show(JSON.parse(document.getElementById('data').textContent));
